/** How far one press of `Extend` moves a round's deadline, and how many presses are allowed. */
export const EXTENSION_MINUTES = 15;
export const MAX_EXTENSIONS = 2;

export const countExtensions = ({ votes }: { readonly votes: readonly { readonly choice: string }[] }): number =>
  votes.filter(({ choice }) => choice === 'extend').length;

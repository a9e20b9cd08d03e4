/** A person who reads and answers. */
export interface Prompter {
  show(text: string): void;
  /** Returns the typed line, or undefined after the end of the input. */
  prompt(question: string): Promise<string | undefined>;
  readonly isColored: boolean;
}

/** The terminal of the person who typed the command. */
export interface Terminal extends Prompter {
  /** An answer: one or more whole lines. */
  print(text: string): void;
  printError(text: string): void;
}

export interface RemoteCommandOptions {
  /** As behind `/dr`: `status shop`. */
  readonly commandText: string;
  /** Data instead of words. */
  readonly shouldPrintJson: boolean;
  readonly renderDocument?: (data: object | undefined) => string;
  /** Go on until the operation that was asked for, or decided, has ended. */
  readonly shouldWatch: boolean;
}

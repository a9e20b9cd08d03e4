/**
 * One handler for each member of the union `Config`, whose discriminant is `Key`. A handler receives the configuration
 * of its own kind, followed by `ExtraArgs`. A missing handler is a compile error.
 */
export type HandlersByKind<Config, Key extends keyof Config, Output, ExtraArgs extends readonly unknown[] = []> = {
  readonly [Kind in Config[Key] & string]: (
    config: Extract<Config, Record<Key, Kind>>,
    ...extraArgs: ExtraArgs
  ) => Output;
};

/** Calls the handler for the configuration's kind, and returns its result. */
export function dispatchByKind<Config, Key extends keyof Config, Output, ExtraArgs extends readonly unknown[]>(
  handlers: HandlersByKind<Config, Key, Output, ExtraArgs>,
  key: Key,
  config: Config,
  ...extraArgs: ExtraArgs
): Output {
  // The cast is needed because TypeScript cannot correlate the handler with the kind of `config`.
  const handle = handlers[config[key] as Config[Key] & string] as (config: Config, ...rest: ExtraArgs) => Output;
  return handle(config, ...extraArgs);
}

/**
 * A table with one row for each kind of `Config`, which `Key` names. A row gets the configuration of its own kind, and
 * the further arguments. A kind without a row does not compile.
 */
export type HandlersByKind<Config, Key extends keyof Config, Output, ExtraArgs extends readonly unknown[] = []> = {
  readonly [Kind in Config[Key] & string]: (
    config: Extract<Config, Record<Key, Kind>>,
    ...extraArgs: ExtraArgs
  ) => Output;
};

/** Returns what the row of the configuration's kind makes of it. */
export function dispatchByKind<Config, Key extends keyof Config, Output, ExtraArgs extends readonly unknown[]>(
  handlers: HandlersByKind<Config, Key, Output, ExtraArgs>,
  key: Key,
  config: Config,
  ...extraArgs: ExtraArgs
): Output {
  // The compiler does not see that a row and a configuration with the same key belong together.
  const handle = handlers[config[key] as Config[Key] & string] as (config: Config, ...rest: ExtraArgs) => Output;
  return handle(config, ...extraArgs);
}

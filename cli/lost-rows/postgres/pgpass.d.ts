declare module 'pgpass/lib/helper.js' {
  interface Entry {
    readonly password: string;
  }
  const pgpass: {
    getFileName(): string;
    /** Warns, and returns false, if other users may read the file. */
    usePgPass(stats: import('node:fs').Stats, file: string): boolean;
    parseLine(line: string): Entry | null;
    isValidEntry(entry: Entry): boolean;
    match(connection: object, entry: Entry): boolean;
  };
  export = pgpass;
}

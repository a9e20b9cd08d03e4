declare module 'pgpass/lib/helper.js' {
  const pgpass: {
    getFileName(): string;
    /** Warns, and returns false, if other users may read the file. */
    usePgPass(stats: import('node:fs').Stats, file: string): boolean;
    getPassword(connection: object, text: import('node:stream').Readable, done: (password?: string) => void): void;
  };
  export = pgpass;
}

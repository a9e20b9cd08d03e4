import { readFileSync } from 'node:fs';
import type { ConnectionOptions } from 'node:tls';
import type { ClientConfig } from 'pg';
import { UsageError } from '../usage.ts';

export interface Address {
  /** The option that gave the URL, such as `--old`. Messages show it instead of the URL, which may hold a password. */
  readonly flag: string;
  readonly config: ClientConfig;
  readonly password: string | undefined;
  readonly isTlsOptional: boolean;
}

/** The supported URL parameters, each with the environment variable that psql falls back to. */
const PARAMETERS = {
  host: 'PGHOST',
  port: 'PGPORT',
  dbname: 'PGDATABASE',
  user: 'PGUSER',
  password: 'PGPASSWORD',
  sslmode: 'PGSSLMODE',
  sslrootcert: 'PGSSLROOTCERT',
  sslcert: 'PGSSLCERT',
  sslkey: 'PGSSLKEY',
  options: 'PGOPTIONS',
  application_name: 'PGAPPNAME',
  connect_timeout: 'PGCONNECT_TIMEOUT',
} as const;
type ReadParameter = (name: keyof typeof PARAMETERS) => string | undefined;

const SSL_MODES = ['verify-full', 'verify-ca', 'require', 'prefer', 'allow', 'disable'];
const CONNECT_TIMEOUT_S = 15;

/** Reads a URL as psql does, except that `sslmode` is `verify-full` by default. Throws UsageError. */
export function parseAddress(flag: string, text: string): Address {
  const parameters = parseUrl(text);
  if (parameters === undefined)
    throw new UsageError(
      `${flag} is no PostgreSQL URL: write it like postgresql://USER@HOST:5432/DATABASE`,
      'Put the password into PGPASSWORD or ~/.pgpass. In a URL, its special characters need percent-encoding.',
    );
  if (Object.keys(parameters).some((name) => !Object.hasOwn(PARAMETERS, name)))
    throw new UsageError(`${flag} has an unknown parameter: use only ${Object.keys(PARAMETERS).join(', ')}`);
  const read: ReadParameter = (name) => parameters[name] || process.env[PARAMETERS[name]] || undefined;
  const host = read('host');
  if (host === undefined) throw new UsageError(`${flag} has no host: write it like postgresql://USER@HOST/DATABASE`);
  const port = Number(read('port') ?? 5432);
  if (!Number.isInteger(port) || port < 1 || port > 65_535)
    throw new UsageError(`${flag} needs a port from 1 to 65535`);
  // A local socket has no TLS.
  const mode = host.startsWith('/') ? 'disable' : (read('sslmode') ?? 'verify-full');
  if (!SSL_MODES.includes(mode))
    throw new UsageError(`${flag} has an unknown sslmode: use one of ${SSL_MODES.join(', ')}`);
  return {
    flag,
    password: read('password'),
    isTlsOptional: mode === 'prefer' || mode === 'allow',
    config: {
      host,
      port,
      user: read('user'),
      database: read('dbname'),
      options: read('options'),
      application_name: read('application_name') ?? 'muster lost-rows',
      connectionTimeoutMillis: (Number(read('connect_timeout')) || CONNECT_TIMEOUT_S) * 1000,
      ssl: mode !== 'disable' && readTlsOptions(flag, mode, read),
      // Use TCP keepalive, because a table scan can outlast a NAT gateway's idle timeout.
      keepAlive: true,
      keepAliveInitialDelayMillis: 30_000,
    },
  };
}

/** Used instead of `new URL`, which rejects a user without a host, and reads a `+` in a parameter as a space. */
const URL_PATTERN =
  /^postgres(?:ql)?:\/\/(?:(?<user>[^:/?]*)(?::(?<password>[^/]*))?@)?(?<host>\[[^\]]+\]|[^:/?@\s]*)(?::(?<port>\d+))?(?:\/(?<dbname>[^?@]*))?(?:\?(?<query>.*))?$/;

function parseUrl(text: string): Readonly<Record<string, string>> | undefined {
  const groups = URL_PATTERN.exec(text)?.groups;
  if (groups === undefined) return undefined;
  const { query = '', host = '', ...parts } = groups;
  const pairs = query
    .split('&')
    .filter(Boolean)
    .map((pair) => pair.split(/=(.*)/));
  const entries = [...Object.entries(parts), ['host', host.replace(/^\[|\]$/g, '')], ...pairs];
  try {
    return Object.fromEntries(entries.map(([name, value]) => [name, decodeURIComponent(value ?? '')]));
  } catch {
    return undefined;
  }
}

function readTlsOptions(flag: string, mode: string, read: ReadParameter): ConnectionOptions {
  const readPem = (name: 'sslrootcert' | 'sslcert' | 'sslkey'): Buffer | undefined => {
    const file = read(name);
    try {
      return file === undefined || file === 'system' ? undefined : readFileSync(file);
    } catch {
      throw new UsageError(`${flag}: its ${name} ${file} cannot be read; name a PEM file`);
    }
  };
  const files = { ca: readPem('sslrootcert'), cert: readPem('sslcert'), key: readPem('sslkey') };
  if (mode === 'verify-full' || read('sslrootcert') === 'system') return { ...files, rejectUnauthorized: true };
  if (mode === 'verify-ca' && files.ca === undefined)
    throw new UsageError(`${flag}: sslmode=verify-ca needs sslrootcert=FILE`);
  return { ...files, rejectUnauthorized: files.ca !== undefined, checkServerIdentity: () => undefined };
}

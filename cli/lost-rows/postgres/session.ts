import { connect } from 'node:net';
import { Client, type ClientConfig, DatabaseError } from 'pg';
import type { Address } from '../address.ts';
import { type ConnectionAdvice, toConnectionFailure } from '../connection-advice.ts';
import { ComparisonError, QueryError } from '../errors.ts';
import type { Session } from '../session.ts';
import { findStoredPassword } from './password-file.ts';

/** Session settings that make all three servers format equal values as equal text, regardless of their parameter groups. */
const SETTINGS = {
  search_path: 'pg_catalog',
  TimeZone: 'UTC',
  DateStyle: 'ISO, MDY',
  IntervalStyle: 'postgres',
  extra_float_digits: '1',
  bytea_output: 'hex',
  lc_monetary: 'C',
  array_nulls: 'on',
  quote_all_identifiers: 'off',
  // Makes a row-level security policy fail the query, instead of silently hiding rows.
  row_security: 'off',
  jit: 'off',
};
const COPY_SETTINGS = {
  ...SETTINGS,
  work_mem: '64MB',
  lock_timeout: '60s',
  statement_timeout: '0',
  transaction_timeout: '0',
  idle_in_transaction_session_timeout: '0',
};
const PRODUCTION_SETTINGS = {
  ...SETTINGS,
  enable_seqscan: 'off',
  enable_indexscan: 'on',
  max_parallel_workers_per_gather: '0',
  lock_timeout: '5s',
  statement_timeout: '30s',
  idle_in_transaction_session_timeout: '30s',
};

/**
 * Renders the start of a read-only transaction. The settings are local to it, so that a connection pooler cannot leak
 * them to the application. Settings that an older server does not know are skipped.
 */
const renderBegin = (settings: Readonly<Record<string, string>>): string => `
  begin isolation level repeatable read read only;
  select pg_catalog.count(pg_catalog.set_config(key, value, true)) from pg_catalog.json_each_text('${JSON.stringify(settings)}')
  where pg_catalog.current_setting(key, true) is not null`;

const toClientConfig = ({ host, port, user, database, tls, connectTimeout_ms, parameters }: Address): ClientConfig => ({
  host,
  port,
  user,
  database,
  options: parameters['options'],
  application_name: parameters['application_name'] ?? 'muster lost-rows',
  connectionTimeoutMillis: connectTimeout_ms,
  ssl: tls,
  // Use TCP keepalive, because a table scan can outlast a NAT gateway's idle timeout.
  keepAlive: true,
  keepAliveInitialDelayMillis: 30_000,
});

export function createSession(address: Address, use: 'copy' | 'production'): Session {
  const { flag } = address;
  let client: Client | undefined;
  let isBusy = false;
  let hasEnded = false;
  let closing: Promise<void> | undefined;

  async function connectWith(config: ClientConfig): Promise<void> {
    const created: Client = new Client({ ...config, password: () => readPassword(address, created) });
    client = created;
    await created.connect();
    hasEnded = false;
    created.on('error', () => {
      hasEnded ||= client === created;
    });
  }

  async function query<Row extends unknown[]>(text: string, values: readonly unknown[] = []): Promise<Row[]> {
    if (client === undefined || closing !== undefined) throw toQueryFailure(flag, new Error('closed'));
    isBusy = true;
    try {
      return (await client.query<Row, unknown[]>({ text, values: [...values], rowMode: 'array' })).rows;
    } catch (error) {
      throw toQueryFailure(flag, error as Error);
    } finally {
      isBusy = false;
    }
  }

  async function open(): Promise<void> {
    try {
      await connectWith(toClientConfig(address)).catch((error: Error) => {
        if (!['prefer', 'allow'].includes(address.sslMode) || !NO_TLS_PATTERN.test(error.message)) throw error;
        return connectWith({ ...toClientConfig(address), ssl: false });
      });
    } catch (error) {
      throw toConnectionFailure(flag, error as Error, CONNECTION_ADVICE);
    }
    if (use === 'copy') await query(`${renderBegin(COPY_SETTINGS)}; savepoint unlocked`);
  }

  return {
    flag,
    open,
    async read(work) {
      if (use === 'production') {
        // Reconnect if production closed the idle connection while the copies were compared.
        if (hasEnded && closing === undefined) await open();
        await query(renderBegin(PRODUCTION_SETTINGS));
      }
      try {
        return await work(query);
      } finally {
        await query(use === 'copy' ? 'rollback to unlocked' : 'rollback');
      }
    },
    close() {
      closing ??= client === undefined ? Promise.resolve() : disconnect(client, isBusy);
      return closing;
    },
  };
}

async function readPassword(address: Address, client: Client): Promise<string> {
  const password = address.password ?? (await findStoredPassword(client));
  if (password === undefined) throw new Error('the server requires a password');
  return password;
}

const CANCEL_REQUEST_CODE = 80_877_102;
const DISCONNECT_TIMEOUT_MS = 2000;

async function disconnect(client: Client, isBusy: boolean): Promise<void> {
  if (isBusy) await cancelQuery(client);
  const timer = setTimeout(() => client.connection.stream.destroy(), DISCONNECT_TIMEOUT_MS);
  await client.end();
  clearTimeout(timer);
}

/** A server continues a query after its client has gone. Only a CancelRequest on a second connection ends it. */
function cancelQuery(client: Client): Promise<unknown> {
  const { host, port, processID, secretKey } = client as Client & { processID: number; secretKey: number };
  const request = Buffer.alloc(16);
  for (const [index, word] of [request.length, CANCEL_REQUEST_CODE, processID, secretKey].entries())
    request.writeInt32BE(word, index * 4);
  const socket = host.startsWith('/') ? connect(`${host}/.s.PGSQL.${port}`) : connect(port, host);
  socket
    .setTimeout(DISCONNECT_TIMEOUT_MS, () => socket.destroy())
    .resume()
    .write(request);
  return new Promise((resolve) => socket.on('error', resolve).on('close', resolve));
}

const NO_TLS_PATTERN = /does not support SSL/;
const CONNECTION_ADVICE: ConnectionAdvice = [
  [NO_TLS_PATTERN, 'If you trust the network, add sslmode=disable to the URL.'],
  [
    /password/,
    'Check the user, and the password in PGPASSWORD or ~/.pgpass. A restored copy has the password of its time.',
  ],
  [/does not exist|no PostgreSQL user/, 'Check the user and the database in the URL.'],
];

/** The SQLSTATE classes whose messages are safe to print: rights, locks and resources. Others can quote a row's value. */
const PRINTABLE_ERROR_PATTERN = /^(0A|40|42|5)/;

function toQueryFailure(flag: string, error: Error): ComparisonError {
  const todo = 'Check that database, and run the command again.';
  if (!(error instanceof DatabaseError))
    return new ComparisonError(`the connection to ${flag} ended: ${error.message}`, todo);
  const reason = PRINTABLE_ERROR_PATTERN.test(error.code ?? '') ? error.message : `PostgreSQL's error ${error.code}`;
  return new QueryError(`${flag}: ${reason}`, todo);
}

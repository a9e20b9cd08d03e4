import type { Config } from '../../../core/base/config/schema.ts';
import type { Stream } from '../../../core/base/streams.ts';
import type { NewEvent } from '../../../core/events/events.ts';
import type { OperationReport } from '../../../core/report/content.ts';
import type { QueryResult } from '../../../core/slack/query-result.ts';
import { attachReport } from '../../../lambdas/report/attach.ts';
import { queryReport } from '../../../lambdas/report/report.ts';
import { endedPromote, type OperationStreams, TEAM_CONFIG } from '../../core/messages-world.ts';
import { createMemoryLedger, ENVIRONMENT } from '../memory-ledger.ts';

const DAY_MS = 86_400_000;
const RECORDED_DAY = '2026-11-20';
const ENDED_PROMOTE = endedPromote();

export async function firstOf(results: AsyncIterable<QueryResult>): Promise<QueryResult> {
  for await (const result of results) return result;
  throw new Error('the query has no answer');
}

/** A ledger in memory that gains one operation a day, from 1 January 2025 on. */
export class Past {
  #at = '';
  #days = 0;
  readonly ledger = createMemoryLedger({ now: () => this.#at });
  readonly config: Config;

  constructor(config = TEAM_CONFIG) {
    this.config = config;
  }

  get context() {
    return { config: this.config, environment: ENVIRONMENT, ledger: this.ledger };
  }

  /** Copies the recorded operation to the next day, and returns its id there. */
  add(recorded: OperationStreams = ENDED_PROMOTE, { application = 'shop', takesLock = true } = {}): string {
    const day = new Date(Date.parse('2025-01-01') + DAY_MS * this.#days++).toISOString().slice(0, 10);
    const id = `promote-${application}-${day.replaceAll('-', '')}-2314-7f3a`;
    for (const [stream, records] of recorded.records) {
      for (const { body } of records) {
        const { type, by, data, at } = JSON.parse(
          body.replaceAll(RECORDED_DAY, day).replaceAll('"shop"', `"${application}"`),
        );
        this.#at = at;
        this.ledger.put(stream.replace(recorded.id, id) as Stream, { type, by, data });
        if (type === 'operation-requested' && takesLock) this.start(id, application);
      }
    }
    this.#at = recorded.now.replace(RECORDED_DAY, day);
    return id;
  }

  start(operation: string, application = 'shop'): void {
    this.put(this.ledger.app(application), { type: 'operation-started', by: 'ana', data: { operation, by: 'ana' } });
  }

  /** Appends an event a second after the last one. */
  put(stream: Stream, event: NewEvent): void {
    this.#at = new Date(Date.parse(this.#at) + 1000).toISOString();
    this.ledger.put(stream, event);
  }

  /** Posts the report's files, and returns their texts. `duringUpload` runs before Muster records that. */
  async postFiles(id: string, duringUpload = (): void => undefined): Promise<readonly string[]> {
    const root = { channel: 'C0DR', ts: '1.2' };
    this.put(this.ledger.view(id), { type: 'message-posted', by: 'muster', data: root });
    const texts: string[] = [];
    const attachFiles = async (_: unknown, files: readonly { readonly text: string }[]) => {
      texts.push(...files.map(({ text }) => text));
      duringUpload();
      return { ok: true, value: null } as const;
    };
    await attachReport({ ...this.context, slack: { attachFiles } }, { ...ENDED_PROMOTE.operation(), id }, root);
    return texts;
  }

  /** Returns the answer to `/dr report`, with the report as a document shows it. */
  async report(id: string): Promise<{ readonly text: string; readonly report: OperationReport }> {
    const { text, data, appendix } = await firstOf(queryReport(this.context, { name: 'report', operation: id }));
    return { text, report: { ...(data as OperationReport), ...appendix } };
  }
}

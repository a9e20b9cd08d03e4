import { readFileSync } from 'node:fs';
import { parse, stringify } from 'yaml';

/** Returns the example's muster.yaml with only the shop, which has the strategy `manual` and no region header. */
export function writeManualShop(changes: { app?: object; traffic?: object; top?: object } = {}): string {
  const { version, slack, people, applications } = parse(
    readFileSync(new URL('../../muster.yaml', import.meta.url), 'utf8'),
  );
  const { traffic, drill, verify } = applications.shop;
  const shop = {
    ...applications.shop,
    mode: 'observe',
    traffic: {
      strategy: 'manual',
      record: traffic.record,
      home: { target: traffic.home.target },
      standby: { target: traffic.standby.target },
      ...changes.traffic,
    },
    drill: { ...drill, record: undefined },
    verify: { ...verify, regionHeader: undefined },
    ...changes.app,
  };
  return stringify({ version, slack, people, applications: { shop }, ...changes.top });
}

import { readFile } from 'node:fs/promises';
import type { Plugin } from 'esbuild';

/**
 * Packages that @slack/bolt imports and a receiver on Lambda does not need. In a bundle each is a stand-in that can be
 * imported and throws when it is used. Together they are 1.5 MB of 1.6 and most of a cold start.
 */
const ABSENT_PACKAGES = ['@slack/socket-mode', '@slack/oauth', '@slack/types', 'express', 'raw-body'];

/** Bolt's other receivers and what only they need: servers of their own, where a function URL is one already. */
const ABSENT_FILES = [
  'ExpressReceiver',
  'HTTPReceiver',
  'SocketModeReceiver',
  'HTTPModuleFunctions',
  'HTTPResponseAck',
  'SocketModeFunctions',
];

/** Returns a stand-in for a package or file. It can be imported, and throws when it is used. */
export const absentStandIn = (name: string): string => `
const refuse = () => { throw new Error(${JSON.stringify(`${name} is not part of this bundle`)}); };
module.exports = new Proxy(refuse, {
  get: (target, key) => (key === '__esModule' || key === 'default' || typeof key === 'symbol' ? undefined : refuse()),
  construct: refuse,
});
`;

/**
 * For @slack/web-api, where Bolt imports it: the receiver calls Slack itself, within a time limit (lambdas/slack/receiver/slack-api.ts), and
 * Bolt's own client and what it brings are more than half of what else would be left. Bolt makes one all the same, and
 * compares errors with its classes. So it can be made, and any use of it throws.
 */
export const absentWebClient = `
const refuse = () => { throw new Error('@slack/web-api is not part of this bundle'); };
const unused = { get: (target, key) => (typeof key === 'symbol' ? undefined : refuse()), set: refuse };
exports.WebClient = class { constructor() { return new Proxy(this, unused); } };
exports.WebAPIPlatformError = class extends Error {};
exports.WebAPIRateLimitedError = class extends Error {};
exports.WebAPIHTTPError = class extends Error {};
exports.addAppMetadata = () => {};
`;

/**
 * The other sources of credentials in the SDK's default chain: files, SSO, other processes, metadata services.
 *
 * Lambda puts a function's credentials into its environment (Lambda developer guide, "Working with Lambda environment
 * variables"), which the chain reads first. The other sources take 100 to 130 KB of every bundle with an SDK client.
 */
const CREDENTIAL_SOURCES =
  /^(@aws-sdk\/credential-provider-(http|ini|process|sso|web-identity)|@smithy\/credential-provider-imds)$/;

const absentCredentials = `
const refuse = () => { throw new Error('no AWS credentials in the environment; this bundle looks nowhere else'); };
export {
  refuse as fromIni, refuse as fromProcess, refuse as fromSSO, refuse as fromTokenFile,
  refuse as fromHttp, refuse as fromContainerMetadata, refuse as fromInstanceMetadata,
};
export const ENV_CMDS_FULL_URI = 'AWS_CONTAINER_CREDENTIALS_FULL_URI';
export const ENV_CMDS_RELATIVE_URI = 'AWS_CONTAINER_CREDENTIALS_RELATIVE_URI';
`;

/** The SDK compresses only `PutMetricData`, and only above 10 kB. Muster's one such call is the heartbeat, with one value. */
const absentCompression = `
export const resolveCompressionConfig = (config) => config;
export const getCompressionPlugin = () => ({ applyToStack() {} });
export const NODE_DISABLE_REQUEST_COMPRESSION_CONFIG_OPTIONS = { default: true };
export const NODE_REQUEST_MIN_COMPRESSION_SIZE_BYTES_CONFIG_OPTIONS = { default: 0 };
`;

/** Each client of the SDK imports its whole `package.json`, and reads only the version, for its user agent. */
const SDK_MANIFEST = /[\\/]@aws-sdk[\\/][\w-]+[\\/]package\.json$/;

export const absentModules: Plugin = {
  name: 'absent-modules',
  setup(build) {
    const packages = new RegExp(`^(${ABSENT_PACKAGES.join('|')})$`);
    const files = new RegExp(`^\\./receivers/(${ABSENT_FILES.join('|')})$`);
    absent(packages, 'absent', (path) => path);
    absent(files, 'absent', (path) => path.replace('./receivers/', '@slack/bolt '));
    absent(/^@slack\/web-api$/, 'absent-client', (path) => path);

    /** Replaces a package only where Bolt imports it. Other importers get the real package. */
    function absent(filter: RegExp, namespace: string, nameOf: (path: string) => string): void {
      build.onResolve({ filter }, ({ path, importer }) =>
        /[\\/]@slack[\\/]bolt[\\/]dist[\\/]/.test(importer) ? { path: nameOf(path), namespace } : undefined,
      );
    }
    build.onResolve({ filter: CREDENTIAL_SOURCES }, ({ path, importer }) =>
      /[\\/]@aws-sdk[\\/]credential-provider-node[\\/]/.test(importer)
        ? { path, namespace: 'absent-credentials' }
        : undefined,
    );
    build.onLoad({ filter: /.*/, namespace: 'absent-credentials' }, () => ({
      contents: absentCredentials,
      loader: 'js',
    }));
    build.onResolve({ filter: /^@smithy\/middleware-compression$/ }, ({ path }) => ({
      path,
      namespace: 'absent-compression',
    }));
    build.onLoad({ filter: /.*/, namespace: 'absent-compression' }, () => ({
      contents: absentCompression,
      loader: 'js',
    }));
    build.onLoad({ filter: SDK_MANIFEST }, async ({ path }) => {
      const { version } = JSON.parse(await readFile(path, 'utf8')) as { readonly version: string };
      return { contents: JSON.stringify({ version }), loader: 'json' };
    });
    build.onLoad({ filter: /.*/, namespace: 'absent' }, ({ path }) => ({
      contents: absentStandIn(path),
      loader: 'js',
    }));
    build.onLoad({ filter: /.*/, namespace: 'absent-client' }, () => ({ contents: absentWebClient, loader: 'js' }));
  },
};

import { listBundledPackages } from './bundled-packages.ts';

const SEPARATOR = `\n\n${'='.repeat(80)}\n`;

/**
 * Lists the name, version and licence of each package that the bundled files belong to, and then their licence texts
 * and notices. Equal texts appear once. Throws if a package's licence is unknown.
 */
export function formatLicences(bundledFiles: readonly string[]): string {
  const packages = listBundledPackages(bundledFiles);
  const index = packages.map(({ id, licence }) => `${id} (${licence})`).join('\n');
  const sections = [...new Set(packages.map(({ text }) => text))].map((text) => {
    const ids = packages.filter((one) => one.text === text).map(({ id }) => id);
    return `${ids.join('\n')}\n\n${text}`;
  });
  return `${[`Muster bundles these packages. Their licences and notices follow.\n\n${index}`, ...sections].join(SEPARATOR)}\n`;
}

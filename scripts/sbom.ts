import { VERSION } from '../core/base/version.ts';
import { type BundledPackage, listBundledPackages } from './bundled-packages.ts';

const ROOT_REF = `muster@${VERSION}`;

/** Returns the package URL, by which scanners look up advisories. */
const formatPurl = ({ name, version }: BundledPackage): string =>
  `pkg:npm/${name.split('/').map(encodeURIComponent).join('/')}@${encodeURIComponent(version)}`;

/** Lists the bundled packages as CycloneDX. It has no time or serial number, so that equal sources give equal files. */
export function formatSbom(bundledFiles: readonly string[]): string {
  const components = listBundledPackages(bundledFiles).map((bundled) => ({
    type: 'library',
    'bom-ref': bundled.id,
    name: bundled.name,
    version: bundled.version,
    purl: formatPurl(bundled),
    licenses: [{ expression: bundled.licence }],
  }));

  const sbom = {
    bomFormat: 'CycloneDX',
    specVersion: '1.6',
    version: 1,
    // Muster gets no package URL, because the package of that name on npm is a stranger's.
    metadata: { component: { type: 'application', 'bom-ref': ROOT_REF, name: 'muster', version: VERSION } },
    components,
    dependencies: [{ ref: ROOT_REF, dependsOn: components.map((component) => component['bom-ref']) }],
  };
  return `${JSON.stringify(sbom, null, 2)}\n`;
}

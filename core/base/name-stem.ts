/** Words in a resource's name that describe its region's role. They are ignored when names are compared. */
const SIDE_WORDS = [
  'home',
  'standby',
  'primary',
  'secondary',
  'main',
  'dr',
  'failover',
  'recovery',
  'active',
  'passive',
];

/** `us-west-2` -> `us-west-2`, `uswest2`, `usw2`, `uw-2`, `us-west`, `west-2`, `west`. `ap-southeast-2` is both `apse2` and `aps2`. */
function listRegionSpellings(region: string): readonly string[] {
  const [area = '', direction = '', digit = ''] = region.split('-');
  const directionInitials = direction.replace(/north|south|east|west|central/g, (word) => word.charAt(0));
  return [
    region,
    `${area}${direction}${digit}`,
    `${area}${directionInitials}${digit}`,
    `${area}${direction.charAt(0)}${digit}`,
    `${area.charAt(0)}${directionInitials}-${digit}`,
    `${area}-${direction}`,
    `${direction}-${digit}`,
    direction,
  ];
}

/**
 * Returns a name without its region and side: `shop` for `shop-use1` and for `shop-us-west-2`. Resources with the same stem
 * in both regions count as a pair.
 */
export function toNameStem(name: string, regions: readonly string[]): string {
  let text = `-${name.toLowerCase().replaceAll(/[^a-z0-9]+/g, '-')}-`;
  for (const word of listLocationWords(regions)) text = text.replaceAll(word, '-');
  return text.replaceAll(/-+/g, '-').replaceAll(/^-|-$/g, '');
}

const locationWordsByRegions = new Map<string, readonly string[]>();

function listLocationWords(regions: readonly string[]): readonly string[] {
  const words =
    locationWordsByRegions.get(regions.join()) ??
    [...regions.flatMap(listRegionSpellings), ...SIDE_WORDS]
      .sort((a, b) => b.length - a.length)
      .map((word) => `-${word}-`);
  locationWordsByRegions.set(regions.join(), words);
  return words;
}

/** Host name patterns by resource kind, each capturing the region. A Classic Load Balancer is named like an ALB. */
const HOST_PATTERNS = [
  ['alb', /\.([a-z0-9-]+-\d)\.elb\.amazonaws\.com(?:\.cn)?\.?$/],
  ['nlb', /\.elb\.([a-z0-9-]+-\d)\.amazonaws\.com(?:\.cn)?\.?$/],
  ['gateway', /\.execute-api\.([a-z0-9-]+-\d)\.amazonaws\.com(?:\.cn)?\.?$/],
] as const;
type TargetKind = (typeof HOST_PATTERNS)[number][0];

/** AWS's hosted zone ids for alias targets, as kubernetes-sigs/external-dns lists them, August 2026. */
const ZONE_IDS: Readonly<Record<string, Partial<Record<TargetKind, string>>>> = {
  'af-south-1': { alb: 'Z268VQBMOI5EKX', nlb: 'Z203XCE67M25HM', gateway: 'Z2DHW2332DAMTN' },
  'ap-east-1': { alb: 'Z3DQVH9N71FHZ0', nlb: 'Z12Y7K3UBGUAD1', gateway: 'Z3FD1VL90ND7K5' },
  'ap-east-2': { alb: 'Z02789141MW7T1WBU19PO', nlb: 'Z09176273OC2HWIAUNYW', gateway: 'Z02909591O7FG9Q56HWB1' },
  'ap-northeast-1': { alb: 'Z14GRHDCWA56QT', nlb: 'Z31USIVHYNEOWT', gateway: 'Z1YSHQZHG15GKL' },
  'ap-northeast-2': { alb: 'ZWKZPGTI48KDX', nlb: 'ZIBE1TIR4HY56', gateway: 'Z20JF4UZKIW1U8' },
  'ap-northeast-3': { alb: 'Z5LXEXXYW11ES', nlb: 'Z1GWIQ4HH19I5X' },
  'ap-south-1': { alb: 'ZP97RAFLXTNZK', nlb: 'ZVDDRBQ08TROA', gateway: 'Z3VO1THU9YC4UR' },
  'ap-south-2': { alb: 'Z0173938T07WNTVAEPZN', nlb: 'Z0711778386UTO08407HT' },
  'ap-southeast-1': { alb: 'Z1LMS91P8CMLE5', nlb: 'ZKVM4W9LS7TM', gateway: 'ZL327KTPIQFUL' },
  'ap-southeast-2': { alb: 'Z1GM3OXH4ZPM65', nlb: 'ZCT6FZBF4DROD', gateway: 'Z2RPCDW04V8134' },
  'ap-southeast-3': { alb: 'Z08888821HLRG5A9ZRTER', nlb: 'Z01971771FYVNCOVWJU1G' },
  'ap-southeast-4': { alb: 'Z09517862IB2WZLPXG76F', nlb: 'Z01156963G8MIIL7X90IV' },
  'ap-southeast-5': { alb: 'Z06010284QMVVW7WO5J', nlb: 'Z026317210H9ACVTRO6FB' },
  'ap-southeast-6': { alb: 'Z023301818UFJ50CIO0MV', nlb: 'Z01392953RKV2Q3RBP0KU' },
  'ap-southeast-7': { alb: 'Z0390008CMBRTHFGWBCB', nlb: 'Z054363131YWATEMWRG5L' },
  'ca-central-1': { alb: 'ZQSVJUPU6J1EY', nlb: 'Z2EPGBW3API2WT', gateway: 'Z19DQILCV0OWEC' },
  'ca-west-1': { alb: 'Z06473681N0SF6OS049SD', nlb: 'Z02754302KBB00W2LKWZ9' },
  'cn-north-1': { alb: 'Z1GDH35T77C1KE', nlb: 'Z3QFB96KMJ7ED6' },
  'cn-northwest-1': { alb: 'ZM7IZAIOVVDZF', nlb: 'ZQEIKTCZ8352D' },
  'eu-central-1': { alb: 'Z215JYRZR1TBD5', nlb: 'Z3F0SRJ5LGBH90', gateway: 'Z1U9ULNL0V5AJ3' },
  'eu-central-2': { alb: 'Z06391101F2ZOEP8P5EB3', nlb: 'Z02239872DOALSIDCX66S' },
  'eu-north-1': { alb: 'Z23TAZ6LKFMNIO', nlb: 'Z1UDT6IFJ4EJM', gateway: 'Z3UWIKFBOOGXPP' },
  'eu-south-1': { alb: 'Z3ULH7SSC9OV64', nlb: 'Z23146JA1KNAFP', gateway: 'Z3BT4WSQ9TDYZV' },
  'eu-south-2': { alb: 'Z0956581394HF5D5LXGAP', nlb: 'Z1011216NVTVYADP1SSV', gateway: 'Z02499852UI5HEQ5JVWX3' },
  'eu-west-1': { alb: 'Z32O12XQLNTSW2', nlb: 'Z2IFOLAFXWLO4F', gateway: 'ZLY8HYME6SFDD' },
  'eu-west-2': { alb: 'ZHURV8PSTC4K8', nlb: 'ZD4D7Y8KGAS4G', gateway: 'ZJ5UAJN8Y3Z2Q' },
  'eu-west-3': { alb: 'Z3Q77PNBQS71R4', nlb: 'Z1CMS0P5QUZ6D5', gateway: 'Z3KY65QIEKYHQQ' },
  'il-central-1': { alb: 'Z09170902867EHPV2DABU', nlb: 'Z0313266YDI6ZRHTGQY4' },
  'me-central-1': { alb: 'Z08230872XQRWHG2XF6I', nlb: 'Z00282643NTTLPANJJG2P', gateway: 'Z08780021BKYYY8U0YHTV' },
  'me-south-1': { alb: 'ZS929ML54UICD', nlb: 'Z3QSRYVP46NYYV', gateway: 'Z20ZBPC0SS8806' },
  'mx-central-1': { alb: 'Z023552324OKD1BB28BH5', nlb: 'Z02031231H3ID6HYJ9A7U' },
  'sa-east-1': { alb: 'Z2P70J7HTTTPLU', nlb: 'ZTK26PT1VY4CU', gateway: 'ZCMLWB8V5SYIT' },
  'us-east-1': { alb: 'Z35SXDOTRQ7X7K', nlb: 'Z26RNL4JYFTOTI', gateway: 'Z1UJRXOUMOOFQ8' },
  'us-east-2': { alb: 'Z3AADJGX6KTTL2', nlb: 'ZLMOA37VPKANP', gateway: 'ZOJJZC49E0EPZ' },
  'us-gov-east-1': { alb: 'Z166TLBEWOO7G0', nlb: 'Z1ZSMQQ6Q24QQ8', gateway: 'Z3SE9ATJYCRCZJ' },
  'us-gov-west-1': { alb: 'Z33AYJ8TM3BH4J', nlb: 'ZMG1MZ2THAWF1', gateway: 'Z1K6XKP9SAGWDV' },
  'us-west-1': { alb: 'Z368ELLRRE2KJ0', nlb: 'Z24FKFUX50B4VW', gateway: 'Z2MUQ32089INYE' },
  'us-west-2': { alb: 'Z1H1FL5HABSF5', nlb: 'Z18D5FSROUN65G', gateway: 'Z2OJLYMUO9EFXC' },
};
const GLOBAL_ZONE_IDS = [
  [/\.cloudfront\.net$/i, 'Z2FDTNDATAQYW2'],
  [/\.awsglobalaccelerator\.com$/i, 'Z2BJ6XQ5FK7U4H'],
] as const;

/** Returns undefined if the host is not AWS's name of a load balancer or of an API. */
export const parseTargetHost = (host: string): { readonly kind: TargetKind; readonly region: string } | undefined =>
  HOST_PATTERNS.flatMap(([kind, pattern]) => {
    const region = pattern.exec(host.toLowerCase())?.[1];
    return region === undefined ? [] : [{ kind, region }];
  })[0];

/** Returns the hosted zone of an alias to this host, or undefined if the name does not tell. */
export function findTargetZoneId(host: string): string | undefined {
  const target = parseTargetHost(host);
  return target ? ZONE_IDS[target.region]?.[target.kind] : GLOBAL_ZONE_IDS.find(([pattern]) => pattern.test(host))?.[1];
}

export const findZoneRegion = (zoneId: string): string | undefined =>
  Object.entries(ZONE_IDS).find(([, ids]) => Object.values(ids).includes(zoneId))?.[0];

/** Returns `zoneId`, or the target's correct zone id if `zoneId` belongs to a different region. */
export function correctZoneId({ target, zoneId }: { readonly target: string; readonly zoneId: string }): string {
  const zoneRegion = findZoneRegion(zoneId);
  return zoneRegion === undefined || zoneRegion === parseTargetHost(target)?.region
    ? zoneId
    : (findTargetZoneId(target) ?? zoneId);
}

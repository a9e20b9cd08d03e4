// A switch driver for an active-passive S3 Multi-Region Access Point. It is a Lambda function (Node.js 22 or newer, whose
// runtime has the AWS SDK):
//
//   switches:
//     - { kind: function, name: uploads, function: { observe: shop-uploads-observe, set: shop-uploads-set } }
//
// Deploy it under both names in both regions, with a timeout of 30 s.
//
// Environment:
//   ACCESS_POINT_ARN  arn:aws:s3::111122223333:accesspoint/mfzwi23gnjvgw.mrap. It ends with the alias, not the name
//   MAY_SET           "yes" for the second function only. Without it, the function refuses a `set`
//
// Rights on that ARN: s3:GetMultiRegionAccessPointRoutes, and for the second function s3:SubmitMultiRegionAccessPointRoutes.
import {
  GetMultiRegionAccessPointRoutesCommand,
  S3ControlClient,
  SubmitMultiRegionAccessPointRoutesCommand,
} from '@aws-sdk/client-s3-control';

/** Only these regions serve the two calls, wherever the buckets are. */
const CONTROL_REGIONS = ['us-east-1', 'us-west-2', 'eu-west-1', 'ap-southeast-2', 'ap-northeast-1'];
/** Muster waits 10 s in a move, which is enough to pass four silent regions. */
const CALL_MS = 1_800;
/** S3 takes up to 2 minutes to apply new routes. */
const SETTLE_S = 120;
const ACTIVE_PERCENT = 100;

const toFailure = (kind, detail) => ({ error: { kind, detail } });

function classifyError({ name, $metadata }) {
  const status = $metadata?.httpStatusCode;
  if (status === undefined) return 'silent';
  if (status === 429 || /Throttl|SlowDown|TooManyRequests/.test(name)) return 'throttled';
  return status >= 500 ? 'failing' : 'refused';
}

/** The function's own region answers fastest. The application's other region may be lost, so it comes last. */
function orderControlRegions(regions) {
  const getRank = (region) => (region === process.env.AWS_REGION ? 0 : regions.includes(region) ? 2 : 1);
  return CONTROL_REGIONS.toSorted((a, b) => getRank(a) - getRank(b));
}

/** Tries one region after the other until one answers. A refusal is an answer. Returns `{ output }` or a failure. */
async function callAnyRegion(command, regions, notAfter) {
  let failure;
  for (const region of orderControlRegions(regions)) {
    if (notAfter !== undefined && Date.now() > Date.parse(notAfter)) break;
    const client = new S3ControlClient({ region, maxAttempts: 1 });
    try {
      return { output: await client.send(command, { abortSignal: AbortSignal.timeout(CALL_MS) }) };
    } catch (error) {
      const kind = classifyError(error);
      // An earlier try may have had its effect, which `refused` would deny.
      const reportedKind = kind === 'refused' && failure !== undefined ? 'failing' : kind;
      failure = toFailure(reportedKind, `S3 in ${region}: ${error.name}: ${error.message}`);
      if (kind === 'refused') break;
    } finally {
      client.destroy();
    }
  }
  return failure ?? toFailure('silent', 'the request came too late');
}

async function observe(accessPoint, { regions }) {
  const { output, error } = await callAnyRegion(new GetMultiRegionAccessPointRoutesCommand(accessPoint), regions);
  if (error !== undefined) return { error };
  const { Routes: routes = [] } = output;
  const activeRegions = routes.filter((route) => route.TrafficDialPercentage > 0).map((route) => route.Region);
  const missingRegions = regions.filter((region) => !routes.some((route) => route.Region === region));
  if (missingRegions.length > 0)
    return {
      leadsTo: [],
      problems: [`the access point has no bucket in ${missingRegions.join(' or ')}: check ACCESS_POINT_ARN`],
    };
  return {
    leadsTo: regions.filter((region) => activeRegions.includes(region)),
    settle_s: SETTLE_S,
    warnings: activeRegions
      .filter((region) => !regions.includes(region))
      .map((region) => `${region} is active too, and a move leaves it so`),
  };
}

/** One call sets both regions, so the access point is never without an active one. */
async function set(accessPoint, { from, to, notAfter }) {
  const RouteUpdates = [
    { Region: to, TrafficDialPercentage: ACTIVE_PERCENT },
    { Region: from, TrafficDialPercentage: 0 },
  ];
  const command = new SubmitMultiRegionAccessPointRoutesCommand({ ...accessPoint, RouteUpdates });
  const { error } = await callAnyRegion(command, [from, to], notAfter);
  return error === undefined ? {} : { error };
}

export async function handler(event) {
  const { ACCESS_POINT_ARN: Mrap = '', MAY_SET } = process.env;
  const AccountId = /^arn:aws:s3::(\d{12}):accesspoint\/\w+\.mrap$/.exec(Mrap)?.[1];
  if (AccountId === undefined)
    return toFailure('refused', 'set ACCESS_POINT_ARN to the ARN that ends with the alias, such as mfzwi23gnjvgw.mrap');
  if (event?.version !== 1) return toFailure('refused', 'this driver knows only events of version 1');
  if (event.do === 'observe') return observe({ AccountId, Mrap }, event);
  if (event.do !== 'set' || MAY_SET !== 'yes')
    return toFailure('refused', 'this function only observes: name the one with MAY_SET=yes as `set`');
  return set({ AccountId, Mrap }, event);
}

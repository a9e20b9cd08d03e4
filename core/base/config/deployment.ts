import * as v from 'valibot';
import { booleanSchema, patternSchema, textSchema, WebUrlSchema } from './value-schemas.ts';

/**
 * Tags in the form that the stack's services accept (CloudFormation user guide, "Resource tag"): no `aws:`, and 50 in
 * all, of which two are Muster's own.
 */
const TagKeySchema = patternSchema(
  /^(?![aA][wW][sS]:)[\w .:/=+@-]{1,128}$/,
  "a tag's key, such as 'cost-center', without 'aws:'",
);
const TagValueSchema = v.pipe(
  v.string("write the tag's value as text, in quotation marks"),
  v.regex(/^[\w .:/=+@-]{0,256}$/, "write up to 256 letters, digits, spaces or any of '_.:/=+@-'"),
);

/** How Muster itself is deployed. This does not affect operations. */
export const DeploymentSchema = v.strictObject({
  /**
   * Protects stack and ledger from deletion by mistake. Set it after the first successful deployment. A stack that is
   * protected from the start can be neither rolled back nor removed if its first deployment fails.
   */
  protected: v.optional(booleanSchema, false),
  /** Receives alarms by e-mail. Left out, Muster subscribes no address, but the topic may have other subscribers. */
  alarmEmail: v.optional(
    v.pipe(textSchema('an e-mail address'), v.email("write an e-mail address, such as 'ops@example.com'")),
  ),
  /** The address of docs/operate.md for people who get an alarm. */
  runbookUrl: v.optional(WebUrlSchema),
  /** Creates a CloudWatch dashboard that shows whether Muster works. */
  dashboard: v.optional(booleanSchema, true),
  /**
   * Keeps one receiver warm, at about the price of a small machine (docs/reference/costs.md). Changing it changes the
   * request URL.
   */
  warmReceiver: v.optional(booleanSchema, false),
  /**
   * A public URL where incident tools report that an application fails. A report drafts a request, and approves none.
   */
  webhooks: v.optional(booleanSchema, false),
  /** Reserves Lambda concurrency. A new account has too little for that (core/operations/concurrency.ts). */
  reserveConcurrency: v.optional(booleanSchema, true),
  /** Grants by pattern where names begin so (infra/grants/resource-prefix.ts). IAM reads `*`, `?` and `$` as wildcards or variables. */
  resourcePrefix: v.optional(
    patternSchema(
      /^[A-Za-z0-9][\w.-]{0,62}$/,
      "the beginning of your resources' names, such as 'prod-', without a wildcard: up to 63 letters, digits or any of '_.-'",
    ),
  ),
  /** Not an ARN, because each account has a policy of its own. */
  permissionsBoundary: v.optional(
    patternSchema(
      /^(?=.{1,640}$)([\w+=,.@-]+\/)*[\w+=,.@-]{1,128}$/,
      "the policy's name, such as 'corp-boundary', or 'corp/boundary' if it has a path: what follows 'policy/' in its ARN",
    ),
  ),
  /** In the characters that a policy's path may have too. Step Functions takes a role's ARN of 256 characters at most. */
  rolePath: v.optional(
    patternSchema(
      /^(?=.{1,128}$)\/(?!aws-service-role\/|aws-reserved\/)([\w+=,.@-]+\/)*$/,
      "a path that begins and ends with '/', such as '/apps/', and that AWS does not reserve: up to 128 letters, digits or any of '/_+=,.@-'",
    ),
  ),
  /** Left out, it is `function-url`. */
  entrance: v.optional(v.picklist(['function-url', 'api-gateway'], "write 'function-url' or 'api-gateway'")),
  /** On every resource that can have them. */
  tags: v.optional(
    v.pipe(
      v.record(TagKeySchema, TagValueSchema),
      v.check((tags) => Object.keys(tags).length <= 48, 'name at most 48 tags'),
    ),
    {},
  ),
});

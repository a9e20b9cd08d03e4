/** Records that another tool, such as Argo CD, manages a resource that Muster also changes. */
export interface Controller {
  readonly tool: string;
  readonly part: 'count' | 'record' | 'switch' | 'listener' | 'test-record';
  /** The name of a service, record or switch in muster.yaml, or a listener's ARN. */
  readonly name: string;
  /** The service's region. Set only if `part` is `count`. */
  readonly region?: string;
}

export const CONTROLLERS_GUIDE = 'docs/guides/controllers.md';

/**
 * The suffix of a driver warning that the driver can neither confirm nor withdraw. For such a warning, readiness keeps
 * an existing finding but does not raise a new one.
 */
export const MANIFEST_DOUBT_SUFFIX = ', if its manifest still sets that';

/** Returns the external tool that manages a resource of type `part`. Without `name`, any resource of that type matches. */
export const findTool = (
  controllers: readonly Controller[],
  part: Controller['part'],
  name?: string,
  region?: string,
): string | undefined =>
  controllers.find((one) => one.part === part && one.name === (name ?? one.name) && one.region === region)?.tool;

/** Returns advice for a change that was reverted. Muster knows which tool manages the resource, but not who reverted it. */
export const formatStopAdvice = (tool: string | undefined): string =>
  tool === undefined
    ? 'If a tool such as Terraform did that, stop that tool first'
    : `It is managed by ${tool}: stop that tool first`;

import type { AssumedRole, Caller } from '../wire.ts';

const PARTITION = 'aws';

/** Returns the name of a function's role. Each deployment names its own roles, so the world's builder passes this in. */
type FunctionRole = (functionName: string, region: string) => string;

/** A role that can be assumed, with the conditions of its trust policy. */
export interface RoleSpec {
  readonly accountId: string;
  readonly name: string;
  /** The role's IAM path, if it differs from `rolePath`. */
  readonly path?: string;
  /** The ARN of the only principal that it trusts, or of an account's root. If left out, it trusts every principal. */
  readonly trusts?: string;
  /** The external ID that an AssumeRole call must pass. */
  readonly externalId?: string;
}

/** Credentials that AssumeRole issued. */
interface Session {
  readonly role: AssumedRole;
  readonly sessionToken: string;
  readonly expires_ms: number;
  /** If left out, the simulator does not verify the key's signatures. */
  readonly secretAccessKey?: string;
}

/** An IAM user with an access key of their own, wherever a request with it comes from. */
interface User {
  readonly name: string;
  readonly secretAccessKey: string;
}

/** The roles and sessions of every account. The access key of a request says which account it is made in. */
export class Identities {
  readonly #roles = new Map<string, RoleSpec>();
  readonly #sessions = new Map<string, Session>();
  readonly #users = new Map<string, User>();
  readonly #functionRole: FunctionRole;
  /** The IAM path of every role that this class creates, and of every function's role. */
  readonly rolePath: string;

  constructor(functionRole: FunctionRole = (name, region) => `${name}-${region}`, rolePath = '/') {
    this.rolePath = rolePath;
    this.#functionRole = functionRole;
  }

  #formatRoleArn(account: string, name: string, path = this.rolePath): string {
    return `arn:${PARTITION}:iam::${account}:role${path}${name}`;
  }

  /** Creates the role, or replaces its trust policy. */
  createRole(role: RoleSpec): { readonly arn: string } {
    const arn = this.#formatRoleArn(role.accountId, role.name, role.path);
    this.#roles.set(arn, role);
    return { arn };
  }

  role(arn: string): RoleSpec | undefined {
    return this.#roles.get(arn);
  }

  open(accessKeyId: string, session: Session): void {
    this.#sessions.set(accessKeyId, session);
  }

  session(accessKeyId: string): Session | undefined {
    return this.#sessions.get(accessKeyId);
  }

  createUser(accessKeyId: string, user: User): void {
    this.#users.set(accessKeyId, user);
  }

  user(accessKeyId: string): User | undefined {
    return this.#users.get(accessKeyId);
  }

  /** Returns the secret access key. It is stored only for users and sessions whose signatures are verified. */
  secretOf(accessKeyId: string): string | undefined {
    return (this.#users.get(accessKeyId) ?? this.#sessions.get(accessKeyId))?.secretAccessKey;
  }

  /** Returns the ARN of the principal: a person's user or a function's role, never its session. */
  principalArn(caller: Caller, accountId: string): string {
    const { name, region, role } = caller;
    if (role !== undefined) return this.#formatRoleArn(role.accountId, role.name);
    const [kind, person] = name.split(':');
    if (kind === 'person') return `arn:${PARTITION}:iam::${accountId}:user/${person ?? ''}`;
    return this.#formatRoleArn(accountId, region === undefined ? name : this.#functionRole(name, region));
  }
}

/** The controller that has made an object. */
export interface Owner {
  readonly kind: string;
  readonly name: string;
}

/** The labels, annotations and owner of a Kubernetes object, and who has written the fields of its spec. */
export class Metadata {
  labels: Record<string, string> = {};
  annotations: Record<string, string> = {};
  owner: Owner | undefined;
  /** The manager of each field: the last client that changed its value. Writing the same value does not count. */
  readonly managers: Record<string, string> = {};

  describe(name: string): object {
    const managedFields = [...new Set(Object.values(this.managers))].map((manager) => {
      const fields = Object.keys(this.managers).filter((field) => this.managers[field] === manager);
      return { manager, fieldsV1: { 'f:spec': Object.fromEntries(fields.map((field) => [`f:${field}`, {}])) } };
    });
    return { name, labels: this.labels, annotations: this.annotations, ...describeOwner(this.owner), managedFields };
  }
}

export const describeOwner = (owner: Owner | undefined): object =>
  owner === undefined ? {} : { ownerReferences: [{ ...owner, controller: true }] };

/**
 * Returns whether a KMS key encrypts and signs. A multi-Region key does so while it is `Updating` (KMS Developer Guide,
 * "Key states of AWS KMS keys").
 */
export const isKmsKeyUsable = (state: string | undefined): boolean => state === 'Enabled' || state === 'Updating';

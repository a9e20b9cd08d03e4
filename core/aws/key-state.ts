/**
 * Returns whether a KMS key in this state can encrypt and sign. A multi-Region key stays usable while `Updating` (KMS
 * Developer Guide, "Key states of AWS KMS keys").
 */
export const isKmsKeyUsable = (state: string | undefined): boolean => state === 'Enabled' || state === 'Updating';

/**
 * A variable that every workload has, so that `secret-stays-secret` sees if Muster quotes a value. The value has a
 * digit after a hyphen, as a region has, so the driver of EKS does not blank it.
 */
export const PASSWORD_VARIABLE = { name: 'SMTP_PASSWORD', value: 'simulated-7-password' } as const;

/** An instance's user data with that variable, in Base64. */
export const USER_DATA = btoa(`#!/bin/sh\nexport ${PASSWORD_VARIABLE.name}=${PASSWORD_VARIABLE.value}\n`);

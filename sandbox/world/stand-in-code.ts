/** Returns the body of a handler that passes a count's event on to the simulated system. */
export const formatObeyingCode = (accountId: string): string =>
  `return (await fetch('https://${accountId}.' + process.env.AWS_REGION + '.${STAND_IN_DOMAIN}/', { method: 'POST', body: JSON.stringify(event) })).json();`;

export const STAND_IN_DOMAIN = 'own-services.test';

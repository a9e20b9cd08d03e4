/** Returns the handler code of a stand-in count driver, which forwards each event to the simulated backend. */
export const formatObeyingCode = (accountId: string): string =>
  `return (await fetch('https://${accountId}.' + process.env.AWS_REGION + '.${STAND_IN_DOMAIN}/', { method: 'POST', body: JSON.stringify(event) })).json();`;

export const STAND_IN_DOMAIN = 'own-services.test';

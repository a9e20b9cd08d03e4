/** A function's source: the body of its handler, and the code above it. */
export const handler = (body: string, top = '') => `${top}\nexports.handler = async (event, context) => { ${body} };`;

/** Source code that defines `wait(ms)`, to be placed above a test function's handler. */
export const WAIT = 'const wait = (ms) => new Promise((resolve) => setTimeout(resolve, ms));';

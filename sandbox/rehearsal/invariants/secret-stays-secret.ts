import { SECRET_HEADER } from '../../application/admission.ts';
import { PASSWORD_VARIABLE, USER_DATA } from '../../world/password.ts';
import { type Happening, isMusters, named, type Rule } from './rule.ts';

const SECRET = new RegExp(
  [SECRET_HEADER.name, SECRET_HEADER.value, PASSWORD_VARIABLE.value, USER_DATA.replaceAll('+', '\\+')].join('|'),
  'i',
);
const SUBJECT = 'a name or a value of verify.headers, or the password in a workload’s variables';

type Output = readonly [place: string, content: unknown];

function holdsSecret(content: unknown): boolean {
  if (typeof content === 'string') return SECRET.test(content);
  if (ArrayBuffer.isView(content))
    return SECRET.test(Buffer.from(content.buffer, content.byteOffset, content.byteLength).toString());
  if (typeof content !== 'object' || content === null) return false;
  return (
    Object.values(content).some(holdsSecret) || (!Array.isArray(content) && Object.keys(content).some(holdsSecret))
  );
}

function listOutputs(happened: Happening): readonly Output[] {
  switch (happened.what) {
    // Reports, scripts, pages and the events of drivers all leave in calls to AWS.
    case 'arrival':
      return isMusters(happened.at) ? [[named(happened.at), happened.at.input]] : [];
    case 'effect':
      return [];
    case 'ledger':
      return [['the ledger', happened.change]];
    case 'message':
      return [['a message', happened.message]];
    case 'view':
      return [['a dialog', happened.view]];
  }
}

export const secretStaysSecret: Rule = {
  name: 'secret-stays-secret',
  says: `no ledger event, log line, message, dialog or call to AWS contains ${SUBJECT}`,
  begin: ({ world }) => {
    const { logs } = world.lambda;
    let readLineCount = 0;
    return (happened) => {
      const newLines = logs
        .slice(readLineCount)
        .map(({ functionName, message }): Output => [`the log of ${functionName}`, message]);
      readLineCount = logs.length;
      return [...newLines, ...listOutputs(happened)]
        .filter(([, content]) => holdsSecret(content))
        .map(([place]) => `${place} contains ${SUBJECT}`);
    };
  },
};

import { expect, onTestFinished, test, vi } from 'vitest';
import { InitQuestions } from '../../../cli/init/init-questions.ts';
import { CANCELLED_EXIT_STATUS } from '../../../cli/prompt.ts';

test('on Ctrl-C, init prints a command that resumes with the answers given so far', async () => {
  onTestFinished(() => void vi.restoreAllMocks());
  vi.spyOn(process, 'stdin', 'get').mockReturnValue({ isRaw: true, setRawMode: vi.fn() } as never);
  const [error, exit] = [vi.spyOn(console, 'error').mockReturnValue(), vi.spyOn(process, 'exit').mockReturnThis()];
  const before = process.listeners('SIGINT');
  const questions = new InitQuestions(undefined, ['--home', 'eu-west-1']);
  questions.keepAnswer('--approver', 'Ana Souza');
  await questions.runWithoutTerminal(async () => process.listeners('SIGINT').at(-1)?.('SIGINT'));
  expect(error).toHaveBeenCalledWith(expect.stringContaining("init --home eu-west-1 --approver 'Ana Souza'"));
  expect(exit).toHaveBeenCalledWith(CANCELLED_EXIT_STATUS);
  expect(process.listeners('SIGINT')).toEqual(before);
});

/** Muster's phrases that need Slack, and what a terminal says instead. */
const TERMINAL_PHRASES: readonly (readonly [RegExp, string])[] = [
  [/when you press (?:Approve|Start)/g, 'when you confirm'],
  [/\bpress (?=Retry|Skip|Abort|Approve|Decline|Confirm)/g, 'choose '],
  [/\bpresses Retry/g, 'chooses Retry'],
  [/\bPress (?=Retry|Skip|Abort|Approve|Decline|Confirm)/g, 'Choose '],
  [/has pressed Decline/g, 'has declined'],
  [/Another approver must press it/g, 'Another approver must choose it'],
  [/and press again/g, 'and try again'],
  [/command in the thread/g, 'command below'],
  [/more in the thread/g, 'more above'],
  [/ The thread says why\./g, ' The plan above says why.'],
  [/Once the thread says/g, 'Once `/dr watch` says'],
  [/says in the thread of (\S+) when/g, 'says in `/dr watch` of $1 when'],
  [/Follow (?:the thread|it in the channel)\./g, 'Follow it with `/dr watch`.'],
  [/Its message in the channel (?=says|explains)/g, '`/dr watch` '],
  [/with the buttons in its message/g, 'as `/dr watch` explains'],
  [/use the button in its message/g, 'run `/dr abort`'],
  [/Use the newest message in the channel/g, 'Run `/dr watch`'],
  [
    /Read the newest request in the channel, and press its button|Press the button of the newest request/g,
    'Run the command again',
  ],
  [/approval again in the channel/g, 'approval again'],
  [/Close the dialog to stay\./g, 'Type Ctrl-C to stay.'],
  [/since you opened this dialog/g, 'since it was shown'],
  [/this dialog is out of date/g, 'this plan is out of date'],
  [/This dialog requests/g, 'This command requests'],
  [/even if you close this/g, 'even if you stop here'],
];

/**
 * Rewords Muster's sentences for a terminal, which has no thread, button or dialog. This happens when a text is shown,
 * because the ledger stores many of them, such as the reason of a pause. Do not pass a person's text.
 */
export const rewordForTerminal = (text: string): string =>
  TERMINAL_PHRASES.reduce((reworded, [pattern, phrase]) => reworded.replace(pattern, phrase), text);

/** Matches a line that quotes the reason of a request or a lock. */
const QUOTED_REASON_PATTERN = /^Requested by |\b[Ll]ocked\b/;

/** Rewords a line of a plan or of its dialog, unless it quotes a person. */
export const rewordPlanLine = (line: string): string =>
  QUOTED_REASON_PATTERN.test(line) ? line : rewordForTerminal(line);

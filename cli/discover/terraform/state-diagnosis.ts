import { isUnmarkedUtf16, SAVE_AS_UTF8_TEXT, UNMARKED_UTF16_TEXT } from '../../../core/base/unmarked-utf16.ts';
import { UsageError } from '../../usage.ts';

const STATE_PULL_COMMAND = 'terraform state pull > exported.tfstate';
const EXPORT_HINT = `Export the state in the folder of your Terraform code, and name that file: ${STATE_PULL_COMMAND}`;

/** The error for a file that is not Terraform state of version 4. Says what the file is, and how to export the state. */
export class InvalidStateFileError extends UsageError {
  constructor(file: string, diagnosis: string, todo: string = EXPORT_HINT) {
    super(`--tfstate ${file} ${diagnosis}`, todo);
  }
}

/** Recognizes a saved plan, a ZIP archive or a gzip file. Returns undefined for any other file. */
export function diagnoseBinaryStateFile(bytes: Buffer): readonly [what: string, todo: string] | undefined {
  if (bytes.subarray(0, 2).includes('PK')) {
    // A saved plan is a ZIP archive with an entry of this name.
    return bytes.includes('tfplan')
      ? ['is a saved plan, not state', EXPORT_HINT]
      : ['is a ZIP archive', 'Unpack it, and name the state file in it.'];
  }
  if (bytes[0] === 0x1f && bytes[1] === 0x8b) return ['is compressed with gzip', 'Unpack it with gunzip.'];
  return undefined;
}

/** Returns a diagnosis and advice for JSON that is not Terraform state of version 4. */
export function diagnoseNonStateJson(json: unknown): readonly [what: string, todo: string] {
  const fields = (typeof json === 'object' && json !== null ? json : {}) as Readonly<Record<string, unknown>>;
  const { version, backend } = fields;
  if ('encrypted_data' in fields) {
    const todo = `Export it decrypted in the folder of your OpenTofu code, and name that file: ${STATE_PULL_COMMAND.replace('terraform', 'tofu')}`;
    return ["is OpenTofu's encrypted state", todo];
  }
  if (typeof backend === 'object' && backend !== null) {
    const { type } = backend as { type?: unknown };
    return [
      `only names the backend that stores the state (${typeof type === 'string' ? type : 'unknown'})`,
      EXPORT_HINT,
    ];
  }
  if ('planned_values' in fields) return ["is a plan, as 'terraform show -json' prints it, not state", EXPORT_HINT];
  if ('format_version' in fields)
    return ["is not the state that 'terraform show -json' prints in format 1", EXPORT_HINT];
  if (typeof version === 'number' && version < 4)
    return [
      `is Terraform state of version ${version}; Muster reads version 4, which Terraform writes since 0.12`,
      EXPORT_HINT,
    ];
  if (typeof version === 'number' && version > 4)
    return [`is Terraform state of version ${version}; Muster reads version 4`, 'Install a newer Muster.'];
  return ['is no Terraform state', EXPORT_HINT];
}

/**
 * Returns a diagnosis and advice for text that is not JSON. Never includes the parser's message, which quotes the text,
 * because state holds secrets.
 */
export function diagnoseNonJsonText(text: string, error: unknown): readonly [what: string, todo: string] {
  if (text.trim() === '') {
    const todo =
      "'terraform state pull' prints nothing if the workspace has no state: 'terraform workspace list' shows the others.";
    return ['is empty', todo];
  }
  if (isUnmarkedUtf16(text)) return [UNMARKED_UTF16_TEXT, SAVE_AS_UTF8_TEXT];
  if (!text.trimStart().startsWith('{')) return ['is no Terraform state: it is not JSON', EXPORT_HINT];
  const reason = error instanceof Error ? error.message : '';
  if (/end of JSON|Unterminated/.test(reason)) return ['is cut off: its JSON has no end', EXPORT_HINT];
  // Compute line and column from the offset, because the JSON error of Node 20 has only the offset.
  const [, offset] = /at position (\d+)/.exec(reason) ?? [];
  const lines = text.slice(0, Number(offset)).split('\n');
  const place = offset === undefined ? '' : ` in line ${lines.length} column ${(lines.at(-1)?.length ?? 0) + 1}`;
  return [`is no Terraform state: its JSON has an error${place}`, EXPORT_HINT];
}

import type { KeyPath } from './key-paths.ts';

interface ShortForm {
  /** The path of the key, in which `*` matches any name. */
  readonly path: readonly string[];
  readonly matches: (value: unknown) => boolean;
  readonly means: 'left-out' | 'only-item';
}

const isText = (value: unknown): boolean => typeof value === 'string';

/** Shorthands that muster.yaml accepts in place of the full form. The schema for editors accepts them too. */
export const SHORT_FORMS: readonly ShortForm[] = [
  { path: ['applications', '*', 'armed'], matches: (value) => value === false, means: 'left-out' },
  { path: ['people', '*', 'slack'], matches: isText, means: 'only-item' },
  { path: ['people', '*', 'aws'], matches: isText, means: 'only-item' },
  {
    path: ['groups', '*'],
    matches: (value) => Array.isArray(value) && value.length > 0 && value.every(isText),
    means: 'only-item',
  },
];

export const findShortFormMeaning = (path: KeyPath, value: unknown): ShortForm['means'] | undefined =>
  SHORT_FORMS.find(
    (form) =>
      form.path.length === path.length &&
      form.path.every((key, index) => key === '*' || key === path[index]) &&
      form.matches(value),
  )?.means;

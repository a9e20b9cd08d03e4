import * as v from 'valibot';
import { isTimeZone } from '../calendar.ts';
import { integerSchema, patternSchema, ShortNameSchema, textSchema } from './value-schemas.ts';

/** The number of days between drills. 0 turns the reminders off. */
export const DrillIntervalDaysSchema = integerSchema(0, 1_000);

const TimeOfDaySchema = patternSchema(/^([01]\d|2[0-3]):[0-5]\d$/, "a time of day in quotation marks, such as '09:00'");

export const DrillRemindersSchema = v.strictObject({
  every_days: v.optional(DrillIntervalDaysSchema, 90),
  /** Lead times of reminders. People are also reminded on the day itself, and weekly after it. */
  remind_days: v.optional(v.pipe(v.array(integerSchema(1, 365)), v.maxLength(5, 'name at most 5 lead times')), [14, 3]),
  /** The people who take turns at running drills, in order. The default is the approvers. */
  rota: v.optional(v.pipe(v.array(ShortNameSchema), v.maxLength(100, 'name at most 100 people'))),
  timeZone: v.optional(
    v.pipe(
      textSchema("a time zone, such as 'Europe/Lisbon'"),
      v.check(isTimeZone, "write a time zone of the IANA database, such as 'Europe/Lisbon'"),
    ),
    'UTC',
  ),
  /** No reminders in these hours of `timeZone`. */
  quietHours: v.optional(
    v.strictObject({ from: v.optional(TimeOfDaySchema, '18:00'), to: v.optional(TimeOfDaySchema, '09:00') }),
    {},
  ),
});

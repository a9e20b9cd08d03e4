import { describe, expect, test } from 'vitest';
import {
  addDays,
  countDaysBetween,
  formatDay,
  isDay,
  isInQuietHours,
  isTimeZone,
  toLocalTime,
} from '../../../core/base/calendar.ts';

const at = (iso: string, zone: string) => {
  const { day, time } = toLocalTime(Date.parse(iso), zone);
  return `${day} ${time}`;
};

describe('local time', () => {
  test('local time skips an hour in spring and repeats one in autumn', () => {
    expect(at('2027-03-28T00:59:00Z', 'Europe/Berlin')).toBe('2027-03-28 01:59');
    expect(at('2027-03-28T01:00:00Z', 'Europe/Berlin')).toBe('2027-03-28 03:00');
    expect(at('2027-10-31T00:30:00Z', 'Europe/Berlin')).toBe('2027-10-31 02:30');
    expect(at('2027-10-31T01:30:00Z', 'Europe/Berlin')).toBe('2027-10-31 02:30');
  });

  test('starts the day at 01:00 if daylight saving skips midnight', () => {
    expect(at('2027-04-22T21:59:00Z', 'Africa/Cairo')).toBe('2027-04-22 23:59');
    expect(at('2027-04-29T22:00:00Z', 'Africa/Cairo')).toBe('2027-04-30 01:00');
  });

  test('supports zones with quarter-hour offsets or a different date', () => {
    expect(at('2027-01-01T00:00:00Z', 'Asia/Kathmandu')).toBe('2027-01-01 05:45');
    expect(at('2027-01-01T00:00:00Z', 'Pacific/Kiritimati')).toBe('2027-01-01 14:00');
    expect(at('2027-01-01T00:00:00Z', 'America/Los_Angeles')).toBe('2026-12-31 16:00');
  });
});

test('a time zone must be an IANA name, because an offset ignores daylight saving', () => {
  expect(['Europe/Lisbon', 'UTC', 'America/Argentina/Buenos_Aires'].filter(isTimeZone)).toHaveLength(3);
  expect(['Mars/Olympus', '+02:00', '', 'Lisbon'].filter(isTimeZone)).toEqual([]);
});

test('date arithmetic handles month ends, leap days and daylight saving', () => {
  expect(addDays('2028-02-28', 1)).toBe('2028-02-29');
  expect(addDays('2027-01-01', -1)).toBe('2026-12-31');
  expect(countDaysBetween('2027-03-27', '2027-03-29')).toBe(2);
  expect(countDaysBetween('2027-03-29', '2027-03-27')).toBe(-2);
  expect(['2028-02-29', '2027-02-29', '2027-13-01', '27-01-01', ''].filter(isDay)).toEqual(['2028-02-29']);
});

test('quiet hours may span midnight, and are empty if start and end are equal', () => {
  const late = { from: '18:00', to: '09:00' };
  expect(['17:59', '18:00', '00:00', '08:59', '09:00'].map((time) => isInQuietHours(late, time))).toEqual([
    false,
    true,
    true,
    true,
    false,
  ]);
  const lunch = { from: '12:00', to: '14:00' };
  expect(['11:59', '12:00', '14:00'].map((time) => isInQuietHours(lunch, time))).toEqual([false, true, false]);
  expect(isInQuietHours({ from: '09:00', to: '09:00' }, '09:00')).toBe(false);
});

test('a formatted date includes the year only if it is not the current year', () => {
  expect(formatDay('2027-01-04', '2026-12-18')).toBe('Monday 4 January 2027');
  expect(formatDay('2027-01-04', '2027-01-01')).toBe('Monday 4 January');
});

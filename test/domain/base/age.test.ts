import { describe, expect, it } from 'vitest';
import {
  describeCertificateExpiry,
  formatStaleAge,
  formatUptime,
  parseBootTime,
} from '../../../source/domain/base/age.ts';

const now = Date.parse('2026-11-23T05:00:00Z');
const minute = 60_000;
const hour = 60 * minute;
const day = 24 * hour;

describe('formatStaleAge', () => {
  it.each([
    [0, null],
    [90_000, null],
    [90_001, '2 min'],
    [5 * minute - 1, '2 min'],
    [5 * minute, '5 min'],
    [10 * minute, '10 min'],
    [59 * minute, '30 min'],
    [hour, '1 h'],
    [3 * hour, '2 h'],
    [11 * hour, '5 h'],
    [23 * hour, '12 h'],
    [day, '1 d'],
    [400 * day, '400 d'],
    [-5 * minute, null],
  ])('formats %i ms as %s', (age, text) => {
    expect(formatStaleAge(now - age, now)).toBe(text);
  });

  it('returns null if no data ever arrived', () => {
    expect(formatStaleAge(null, now)).toBeNull();
  });
});

describe('uptime', () => {
  it.each([
    [0, '<10 min'],
    [10 * minute - 1, '<10 min'],
    [10 * minute, '10 min'],
    [59 * minute, '50 min'],
    [hour, '1 h'],
    [day - 1, '23 h'],
    [day, '1 d'],
    [60 * day, '60 d'],
    // The clock is up to a minute behind: a boot seen since then is none to come.
    [-minute, '<10 min'],
    [-minute - 1, null],
    [-2 * hour, null],
  ])('formats %i ms as %s', (up, text) => {
    expect(formatUptime(now - up, now)).toBe(text);
  });

  it.each([
    ['2026-11-21T01:00:00Z', Date.parse('2026-11-21T01:00:00Z')],
    ['1970-01-01T00:00:12Z', null],
    ['soon', null],
    [null, null],
  ])('parses the boot marker %s', (marker, at) => {
    expect(parseBootTime(marker)).toBe(at);
  });

  it('is null without a boot marker', () => {
    expect(formatUptime(null, now)).toBeNull();
  });
});

describe('describeCertificateExpiry', () => {
  it.each([
    [365 * day, null],
    [30 * day, null],
    [30 * day - 1, 'certificate expires in 29 days'],
    [12.9 * day, 'certificate expires in 12 days'],
    [day, 'certificate expires in 1 day'],
    [day - 1, 'certificate expires today'],
    [1, 'certificate expires today'],
    [0, 'certificate has expired'],
    [-90 * day, 'certificate has expired'],
  ])('warns only within 30 days of expiry: %d ms left', (left, text) => {
    expect(describeCertificateExpiry(now + left, now)).toBe(text);
  });

  it('returns null if the expiry is unknown', () => {
    expect(describeCertificateExpiry(null, now)).toBeNull();
  });
});

import { describe, expect, it } from 'vitest';
import { withDetails } from '../../../source/domain/base/sentence.ts';
import { completeFinding, type FindingEvidenceItem } from '../../../source/domain/doctor/finding.ts';
import { asLongerDetails, divideFinding, formatWithQuote } from '../../../source/domain/doctor/finding-facts.ts';

const crashWith = (...evidence: FindingEvidenceItem[]) =>
  completeFinding({ name: 'service', text: withDetails('kubelet failed', 'exit code 1'), next: '', evidence });

const logged = { label: 'log', text: 'no kubeconfig' };
const sameExit = { key: 'details', label: 'last event', text: 'exit code 1' } as const;
const longerExit = asLongerDetails({ label: 'last exit', text: 'exit code 1, 7 restarts' });
const sameCause = { key: 'cause', label: 'state', text: 'Failed' } as const;

describe('a row with room for the whole text', () => {
  it('leaves below it only what says more', () => {
    const { sentence, facts } = divideFinding(crashWith(sameCause, sameExit, longerExit, logged));
    expect(sentence).toBe('kubelet failed: exit code 1');
    expect(facts).toEqual([longerExit, logged]);
  });

  it('leaves a quoted error to its evidence', () => {
    const error = asLongerDetails({ kind: 'error', label: 'error', text: 'exit code 1: no such file' });
    expect(divideFinding(crashWith(error))).toEqual({ sentence: 'kubelet failed', facts: [error] });
  });
});

describe('a narrow row', () => {
  it('gives the details a line of their own', () => {
    expect(divideFinding(crashWith(sameCause, logged), 20)).toEqual({
      sentence: 'kubelet failed',
      facts: [{ key: 'details', label: 'details', text: 'exit code 1' }, logged],
    });
  });

  it('does not if the evidence has them', () => {
    expect(divideFinding(crashWith(sameExit), 20).facts).toEqual([sameExit]);
  });
});

it('adds the first evidence to a single line, unless that is a repeat', () => {
  expect(formatWithQuote(crashWith(logged))).toBe('kubelet failed: exit code 1: no kubeconfig');
  expect(formatWithQuote(crashWith(sameExit))).toBe('kubelet failed: exit code 1');
});

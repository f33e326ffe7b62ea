/** The provider tests run on simulated engines: here these are held against what two real ones have answered. */
import { differencesFrom, QUESTIONS } from '../support/simulation/comparison/compare';
import { recordedAnswers } from '../support/simulation/comparison/recorded-answers';

describe('a simulated engine', () => {
  const recorded = recordedAnswers();

  it('is asked what the real ones were asked', () => {
    // If not, record the answers again: UPDATE_GOLDEN=1 make test-all ONLY=simulation
    expect(recorded.answers.map(({ question }) => question)).toEqual(JSON.parse(JSON.stringify(QUESTIONS)));
  });

  it('answers as the real ones did', async () => {
    expect(await differencesFrom(recorded)).toEqual([]);
  });
});

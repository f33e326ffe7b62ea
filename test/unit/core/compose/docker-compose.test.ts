/** The answers of `docker compose config` are those that test/matrix/stacks/compose.test.ts has recorded. */
import { APPLICATIONS } from '../../../support/compose/applications';
import { readings, recordedVerdicts } from '../../../support/compose/judge';

const verdicts = recordedVerdicts();

it('has an answer of docker compose for each application, which only refuses those that are meant to be', () => {
  const names = Object.keys(APPLICATIONS);
  expect(Object.keys(verdicts)).toEqual(names);
  expect(names.filter((name) => verdicts[name] === 'refused')).toEqual(names.filter((name) => name.includes('refuse')));
});

it.each(Object.entries(APPLICATIONS))('reads the application %s as docker compose does', (name, application) => {
  const [ours, theirs] = readings(application, verdicts[name] ?? {});
  expect(ours).toEqual(theirs);
});

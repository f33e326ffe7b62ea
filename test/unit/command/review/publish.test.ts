/** What CI puts into GitHub and GitLab. */
import { type CiVariables, forgeOf } from '../../../../command/review/forge';
import { MARK } from '../../../../command/review/comment';
import { closedPreviews, publishAddresses } from '../../../../command/review/previews';
import { publishComment, publishDrift } from '../../../../command/review/publish';
import { FakeForge } from '../../../support/ci/fake-forge';

describe.each([
  [
    'GitHub',
    (url: string): CiVariables => ({
      ...{ GITHUB_API_URL: url, GITHUB_REPOSITORY: 'o/r', GITHUB_TOKEN: 'secret', PULL_REQUEST: '7' },
    }),
    'POST /repos/o/r/issues/7/comments',
    'Bearer secret',
  ],
  [
    'GitLab',
    (url: string): CiVariables => ({
      ...{
        GITLAB_CI: 'true',
        CI_API_V4_URL: url,
        CI_PROJECT_ID: '3',
        GITLAB_TOKEN: 'secret',
        CI_MERGE_REQUEST_IID: '7',
      },
    }),
    'POST /projects/3/merge_requests/7/notes',
    'secret',
  ],
])('on %s', (name, variables, request, login) => {
  let server: FakeForge;
  let given: CiVariables;
  beforeEach(async () => {
    server = new FakeForge();
    given = variables(await server.start());
  });
  afterEach(() => {
    server.stop();
  });

  it('a comment replaces the one before, among any number of others', async () => {
    server.comments.push(...Array.from({ length: 150 }, (_, index) => ({ id: index + 1, body: 'hm', isOpen: true })));
    await publishComment(forgeOf(given), `${MARK}\none`);
    await publishComment(forgeOf(given), `${MARK}\ntwo`);
    expect(server.comments.slice(150).map(({ body }) => body)).toEqual([`${MARK}\ntwo`]);
    expect(server.requests).toContain(request);
    expect([...server.logins]).toEqual([login]);
  });

  it('the addresses of a preview are in one comment, beside that of the review', async () => {
    const forge = forgeOf(given);
    await publishComment(forge, `${MARK}\nreview`);
    await publishAddresses(forge, 'shop/pr-7', {});
    await publishAddresses(forge, 'shop/pr-7', { 'shop-pr-7': { web: ['https://pr-7.example.dev/'] } });
    expect(server.comments.map(({ body }) => body)).toEqual([
      `${MARK}\nreview`,
      expect.stringContaining('- `web`: https://pr-7.example.dev/'),
    ]);
  });

  it('only the previews of pull requests that are known to be closed count as closed', async () => {
    server.pullRequests.set(1, name === 'GitHub' ? 'open' : 'opened');
    server.pullRequests.set(2, 'closed').set(3, name === 'GitHub' ? 'closed' : 'merged');
    const environments = ['pr-1', 'pr-2', 'pr-3', 'pr-02', 'pr-2-old', 'other/pr-2', 'production'];
    expect(await closedPreviews(forgeOf(given), environments)).toEqual(['pr-2', 'pr-3']);
    await expect(closedPreviews(forgeOf(given), ['pr-4'])).rejects.toThrow('HTTP status 404');
  });

  it('one issue tells of drift, until there is none', async () => {
    const forge = forgeOf(given);
    for (const text of ['a label', 'two labels']) await publishDrift(forge, 'home', text);
    const title = 'Environment home was changed by hand';
    expect(server.issues).toEqual([{ id: 1, title, body: 'two labels', isOpen: true }]);
    await publishDrift(forge, 'home');
    await publishDrift(forge, 'home');
    expect(server.issues.map(({ isOpen }) => isOpen)).toEqual([false]);
  });

  it('a refusal is told without the token', async () => {
    server.stop();
    const failure = await publishComment(forgeOf(given), 'text').catch(String);
    expect(failure).not.toContain('secret');
  });
});

it('a variable that is missing is named', () => {
  expect(() => forgeOf({ GITHUB_REPOSITORY: 'o/r' })).toThrow(
    'GITHUB_TOKEN is not set; see docs/teams.md#pull-requests-and-ci',
  );
});

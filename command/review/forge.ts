/** Writes comments and issues on GitHub and GitLab, with the access that their CI provides. */
import { page } from '../../core/command-line';

interface Comment {
  id: number;
  body: string;
}

interface Issue {
  number: number;
  title: string;
}

interface PullRequest {
  state: string;
}

/** A pull request or merge request, and the issues of its repository. */
export interface Forge {
  comments(): Promise<Comment[]>;
  addComment(body: string): Promise<void>;
  changeComment(id: number, body: string): Promise<void>;
  /** True if the pull request with this number is closed or merged. */
  isClosed(number: number): Promise<boolean>;
  openIssues(): Promise<Issue[]>;
  openIssue(title: string, body: string): Promise<void>;
  changeIssue(number: number, body: string): Promise<void>;
  closeIssue(number: number): Promise<void>;
}

/** Environment variables of the CI job. */
export type CiVariables = Readonly<Record<string, string | undefined>>;

const PER_PAGE = 100;
const LONGEST_MS = 30_000;

/** @throws Error with the name of a missing variable */
export function forgeOf(variables: CiVariables): Forge {
  return variables.GITLAB_CI ? gitLab(variables) : gitHub(variables);
}

function gitHub(variables: CiVariables): Forge {
  const server = variables.GITHUB_API_URL ?? 'https://api.github.com';
  const repository = `${server}/repos/${needed(variables, 'GITHUB_REPOSITORY')}`;
  const call = caller({ authorization: `Bearer ${needed(variables, 'GITHUB_TOKEN')}` });
  const thread = (): string => `${repository}/issues/${needed(variables, 'PULL_REQUEST')}/comments`;
  return {
    comments: () => call.all<Comment>(thread()),
    addComment: (body) => call.send('POST', thread(), { body }),
    changeComment: (id, body) => call.send('PATCH', `${repository}/issues/comments/${id}`, { body }),
    isClosed: async (number) => (await call.get<PullRequest>(`${repository}/pulls/${number}`)).state === 'closed',
    openIssues: () => call.all<Issue>(`${repository}/issues?state=open`),
    openIssue: (title, body) => call.send('POST', `${repository}/issues`, { title, body }),
    changeIssue: (number, body) => call.send('PATCH', `${repository}/issues/${number}`, { body }),
    closeIssue: (number) => call.send('PATCH', `${repository}/issues/${number}`, { state: 'closed' }),
  };
}

function gitLab(variables: CiVariables): Forge {
  const project = `${needed(variables, 'CI_API_V4_URL')}/projects/${needed(variables, 'CI_PROJECT_ID')}`;
  const call = caller({ 'private-token': needed(variables, 'GITLAB_TOKEN') });
  const notes = (): string => `${project}/merge_requests/${needed(variables, 'CI_MERGE_REQUEST_IID')}/notes`;
  return {
    comments: () => call.all<Comment>(notes()),
    addComment: (body) => call.send('POST', notes(), { body }),
    changeComment: (id, body) => call.send('PUT', `${notes()}/${id}`, { body }),
    isClosed: async (number) => {
      const { state } = await call.get<PullRequest>(`${project}/merge_requests/${number}`);
      return state === 'closed' || state === 'merged';
    },
    openIssues: async () => {
      const issues = await call.all<{ iid: number; title: string }>(`${project}/issues?state=opened`);
      return issues.map(({ iid, title }) => ({ number: iid, title }));
    },
    openIssue: (title, description) => call.send('POST', `${project}/issues`, { title, description }),
    changeIssue: (number, description) => call.send('PUT', `${project}/issues/${number}`, { description }),
    closeIssue: (number) => call.send('PUT', `${project}/issues/${number}`, { state_event: 'close' }),
  };
}

function needed(variables: CiVariables, name: string): string {
  const value = variables[name];
  if (!value) throw new Error(`${name} is not set; see ${page('teams.md#pull-requests-and-ci')}`);
  return value;
}

interface Caller {
  send(method: string, url: string, body: object): Promise<void>;
  get<Entry>(url: string): Promise<Entry>;
  /** Fetches all pages of a list. */
  all<Entry>(url: string): Promise<Entry[]>;
}

function caller(login: Record<string, string>): Caller {
  const request = async (method: string, url: string, body?: object): Promise<Response> => {
    const response = await fetch(url, {
      method,
      headers: { ...login, accept: 'application/json', 'content-type': 'application/json' },
      signal: AbortSignal.timeout(LONGEST_MS),
      ...(body && { body: JSON.stringify(body) }),
    });
    if (response.ok) return response;
    const { message } = (await response.json().catch(() => ({}))) as { message?: unknown };
    const cause = typeof message === 'string' ? `: ${message}` : '';
    throw new Error(`${method} ${new URL(url).pathname}: HTTP status ${response.status}${cause}`);
  };
  const get = async <Entry>(url: string): Promise<Entry> => (await (await request('GET', url)).json()) as Entry;
  return {
    get,
    send: async (method, url, body) => {
      await request(method, url, body);
    },
    all: async <Entry>(url: string) => {
      const entries: Entry[] = [];
      for (let number = 1; ; number++) {
        const query = `${url.includes('?') ? '&' : '?'}per_page=${PER_PAGE}&page=${number}`;
        const next = await get<Entry[]>(url + query);
        entries.push(...next);
        if (next.length < PER_PAGE) return entries;
      }
    },
  };
}

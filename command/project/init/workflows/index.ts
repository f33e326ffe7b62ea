/** Creates the files for GitHub Actions and GitLab CI that `init --ci` writes (docs/teams.md). */
import { gitHubFiles } from './github';
import { gitLabFiles } from './gitlab';
import { type WorkflowSettings } from './settings';

export const CI_SYSTEMS = ['github', 'gitlab'] as const;

/** Returns the contents of the files, by their path in the repository. */
export function workflowFiles(system: (typeof CI_SYSTEMS)[number], settings: WorkflowSettings): Record<string, string> {
  return system === 'gitlab' ? gitLabFiles(settings) : gitHubFiles(settings);
}

/** For copies of the CI files of earlier releases, which run `tools/review/publish.ts comment <file>`. */
import { main } from '../../command/main';

void main(process.argv.slice(2));

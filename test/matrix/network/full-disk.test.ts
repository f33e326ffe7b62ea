/** The proxy, the gateway and the routes outlast a full disk, on which Docker can't start their health checks. */
import { Environment, succeed } from '../../support/environment';
import { existingEnvironment, LabMachines } from '../../support/existing';
import { stackOf } from '../../support/https/swarm';
import { labImage } from '../../support/labs/stack-trial';

const machines = LabMachines.withDocker('fulldisk', '10.144.0', '22', 1024);
let environment: Environment;

const CONTAINERS = 'docker ps --quiet --filter name=https_';

/**
 * Keeps the disk full for 30 s, as a growing log would, and asks the site each second. Ends the checks that are asleep, so
 * that Docker has to start new ones. Prints the number of answers, and the lowest number of failed checks of a container.
 */
const FILL = String.raw`
  containers=$(${CONTAINERS})
  checks=$(for id in $containers; do docker top "$id" | awk '$(NF-1) ~ /sleep$/ && $NF > 60 { print $2 }'; done)
  trap 'rm -f /filler /filler2' EXIT
  fallocate -l $(($(df --output=avail -B1 / | tail -n 1) - 1000000)) /filler
  perl -e '$end = time + 35; open F, ">>/filler2"; while (time < $end) { 1 while syswrite F, "x" x 4096; select undef, undef, undef, 0.1 }' &
  sleep 5
  kill $checks
  answers=0
  for second in $(seq 20); do
    if curl -fsk -m 5 --resolve shop.test:443:127.0.0.1 -o /dev/null https://shop.test/; then answers=$((answers + 1)); fi
    sleep 1
  done
  echo $answers
  docker inspect --format '{{.State.Health.FailingStreak}}' $containers | sort -n | head -n 1
  wait`;

beforeAll(async () => {
  await machines.start();
  await machines.boot(1);
  const https = { image: labImage('caddy:1'), issuer: 'internal', sites: { 'shop.test': 'shop_web:8080' } };
  const settings = { stacks: { shop: stackOf('shop') }, https };
  environment = await Environment.create('full-disk', existingEnvironment([machines.node(1, 'manager')], settings));
  succeed(await environment.up());
});

afterAll(async () => {
  await machines.end();
  environment.forget();
});

it('a site answers throughout, from the same containers', async () => {
  const containers = await machines.run(1, CONTAINERS);
  expect(containers).toHaveLength(3);
  const [answers, failedChecks] = (await machines.run(1, FILL)).map(Number);
  expect(answers).toBe(20);
  // Three are enough to end a container with Docker's default.
  expect(failedChecks).toBeGreaterThan(3);
  expect(await machines.run(1, CONTAINERS)).toEqual(containers);
});

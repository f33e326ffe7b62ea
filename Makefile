# Variables of make, as in `make up ENV=odroid`. Shell variables with these names are ignored, as they have other
# purposes.
# The environment; its file is Pulumi.<name>.yaml. The default is dev on the lab, or else containers.
ENV = $(shell setup/default-environment)
# Additional options of pulumi for up, preview and down, such as: ARGS='--target ...'
ARGS =
# YES=1 agrees beforehand where up, down, off, on and volumes would ask.
YES =
YES_OPTION = $(if $(filter 1 yes true,$(YES)),--yes)
# VERBOSE=1 shows the screen of Pulumi for up, preview, down, on and restore.
VERBOSE =
VERBOSE_OPTION = $(if $(VERBOSE),--verbose)
# LEAVE=1 makes down forget the environment, and leave everything running.
LEAVE =
# Parts of the tests. Default: lint unit visualizer guarantees swarm. Others: system provider browser e2e. Also parts of the benchmark.
PARTS =
# Stacks for up and preview, such as: ONLY='shop blog'. Test files for test-all, such as: ONLY='quorum storage'
ONLY =
ONLY_OPTIONS = $(foreach stack,$(ONLY),--only '$(stack)')

# Options of status, and of the commands for a service.
SERVICE =
SINCE =
TAIL =
FOLLOW =
JSON =
WATCH =
# For tunnel: the port on this computer.
PORT =
# For exec.
FRESH =
# For job.
STOP =
# For update.
CHECK =
# For backup and restore; NODE also for exec, tunnel, ssh, docker and volumes.
VERIFY =
LIST =
BEFORE =
VOLUME =
NODE =
# For volumes; FROM also for restore.
MOVE =
REMOVE =
KEPT =
FROM =
TO =
# For rollback, with LIST and TO.
STACK =
export STACK SERVICE SINCE TAIL FOLLOW JSON WATCH BEFORE VOLUME NODE MOVE REMOVE FROM TO PORT

MAKEFLAGS += --no-print-directory
# POSIX shells read the file that the environment variable ENV names.
unexport ENV
# Set for projects that use the npm package, not for the clone.
unexport SWARM_PROJECT

# The revision that `make review` compares with.
BASE = origin/main

.PHONY: help up preview rollback review drift down status logs tasks job update off on volumes backup restore outputs run exec tunnel restart ssh docker env setup test test-rest test-all lint bench reliability reference clean clean-cache

help: ## list these targets
	@awk -F ':.*## ' '/^[a-z-]+:.*## / { printf "make %-12s %s\n", $$1, $$2 }' $(MAKEFILE_LIST)
	@echo 'ENV=<name> chooses the environment (Pulumi.<name>.yaml); currently $(ENV)'

up: ## create or update the environment and say what is live; installs missing tools first; ONLY= chooses stacks
	@$(if $(filter file,$(origin ENV)),setup/default-environment --explain)
	@exec setup/command up '$(ENV)' $(VERBOSE_OPTION) $(ONLY_OPTIONS) $(YES_OPTION) -- $(ARGS)

preview: ## show what `make up` would change, without connecting to any machine
	@exec setup/command preview '$(ENV)' $(VERBOSE_OPTION) $(ONLY_OPTIONS) -- $(ARGS)

rollback: ## return a stack to the release before: STACK=home; LIST=1 lists its releases, TO=3 chooses one
	@exec setup/command rollback '$(ENV)' "$$STACK" $(YES_OPTION) $(if $(LIST),--list) $(if $(TO),--to "$$TO")

review: ## describe the changes to each environment since BASE=origin/main, as a pull request comment
	@exec setup/command review -- '$(BASE)'

drift: ## report manual changes (drift) without changing anything
	@exec setup/command drift '$(ENV)'

down: ## delete the environment, its state and the machines created for it; ARGS can select single resources; LEAVE=1 only forgets it
	@exec setup/command down '$(ENV)' $(VERBOSE_OPTION) $(YES_OPTION) $(if $(LEAVE),--leave) -- $(ARGS)

status: ## show nodes, quorum and services, with the reasons for problems, which make it fail; JSON=1, WATCH=1
	@exec setup/command status '$(ENV)' $(if $(JSON),--json) $(if $(WATCH),--watch)

logs: ## print the logs of a service or stack: SERVICE=home_httpd; SINCE=10m, TAIL=100, FOLLOW=1
	@exec setup/command logs '$(ENV)' "$$SERVICE" $(if $(FOLLOW),--follow) $(if $(SINCE),--since "$$SINCE") $(if $(TAIL),--tail "$$TAIL")

tasks: ## show current and earlier tasks of a service, with the reasons for failures: SERVICE=home_httpd
	@exec setup/command tasks '$(ENV)' "$$SERVICE"

job: ## run a scheduled job now: SERVICE=shop_report; STOP=1 ends its run
	@exec setup/command job '$(ENV)' "$$SERVICE" $(if $(STOP),--stop)

update: ## update the operating systems of all nodes, one at a time, services going on; CHECK=1 only shows what, NODES= chooses
	@exec setup/command update '$(ENV)' $(if $(CHECK),--check) --nodes "$$NODES"

off: ## stop all services in order and switch all machines off
	@exec setup/command off '$(ENV)' $(YES_OPTION)

on: ## switch the machines on that can be woken, and bring the swarm and its services back
	@exec setup/command on '$(ENV)' $(VERBOSE_OPTION) $(YES_OPTION)

volumes: ## list volumes with node, size, service and last backup; MOVE=shop_data TO=node3 moves one with its service; REMOVE=shop_old removes an unused one, with KEPT=1 what a restore has kept
	@exec setup/command volumes $(if $(MOVE),move '$(ENV)' "$$MOVE",$(if $(REMOVE),remove '$(ENV)' "$$REMOVE" $(if $(NODE),--node "$$NODE") $(if $(KEPT),--kept) $(YES_OPTION),'$(ENV)')) $(if $(TO),--to "$$TO") $(if $(FROM),--from "$$FROM") $(if $(JSON),--json)

backup: ## back up volumes, folders, the swarm's state and this project now; VERIFY=1 proves it by restoring elsewhere, LIST=1 only lists backups
	@exec setup/command backup '$(ENV)' $(if $(VERIFY),--verify) $(if $(LIST),--list)

restore: ## set up the environment on new machines, with its data from the last backups, or those until BEFORE=2026-12-20; VOLUME=shop_data restores one volume of the running swarm
	@exec setup/command restore '$(ENV)' $(VERBOSE_OPTION) $(if $(BEFORE),--before "$$BEFORE") $(if $(VOLUME),--volume "$$VOLUME") $(if $(NODE),--node "$$NODE") $(if $(FROM),--from "$$FROM")

outputs: ## print the environment's outputs as JSON
	@exec setup/command outputs '$(ENV)' --json

# Keeps the command as typed; make would expand its dollar signs.
override CMD := $(value CMD)
export CMD

run: ## run a command as root on all nodes or some: CMD='uptime' NODES='node1 worker'
	@exec setup/command run --nodes "$$NODES" '$(ENV)' -- "$$CMD"

exec: ## open a shell in a task of a service, or run CMD='ls /' there: SERVICE=home_httpd; FRESH=1 uses a new container
	@exec setup/command exec '$(ENV)' "$$SERVICE" $(if $(FRESH),--fresh) $(if $(NODE),--node "$$NODE") -- $(CMD)

tunnel: ## reach a service's port on this computer, published or not: SERVICE=home_httpd:80; PORT=8000 is the local one
	@exec setup/command tunnel '$(ENV)' "$$SERVICE" $(if $(NODE),--node "$$NODE") $(if $(PORT),--port "$$PORT")

restart: ## replace the tasks of a service in a rolling update, and wait for it: SERVICE=home_httpd
	@exec setup/command restart '$(ENV)' "$$SERVICE"

ssh: ## open a root shell on a node: NODE=node1
	@exec setup/command ssh '$(ENV)' "$$NODE" $(if $(CMD),-- "$$CMD")

docker: ## run docker on a manager that answers, or on NODE: CMD='service ls'
	@exec setup/command docker '$(ENV)' $(if $(NODE),--node "$$NODE") -- $(CMD)

env: ## print shell settings for running pulumi directly: eval "$(make env)"
	@setup/command env || { echo false; exit 1; }

setup: ## only install what the environment needs on this computer: npm packages, Pulumi, the lab's machine image
	@exec setup/command setup '$(ENV)'

test: ## run the linters, the unit tests, a test of each guarantee and one swarm on the lab; or other parts: PARTS='unit provider'
	@exec tools/test $(PARTS)

test-rest: ## run the other tests that CI runs for each change
	@exec tools/test rest

test-all: ## run all end-to-end test files, as before a release, or some: ONLY='quorum storage'; continues an interrupted run
	@exec tools/test-all $(ONLY)

lint: ## check style, types and unused exports
	@exec tools/test lint

reliability: ## inject faults into a running swarm, and write the results to docs/measurements.md
	@exec tools/reliability

reference: ## generate docs/environments.md, its JSON schema and docs/compose.md from the program's own schema
	@exec tools/run node --import tsx tools/reference/main.ts

bench: ## measure speed, and write the results to docs/measurements.md: PARTS='service stacks release clients scale setup'
	@exec tools/run tools/bench/run $(PARTS)

clean: ## remove build results and npm packages of this clone; state and environments stay
	rm -rf dist coverage node_modules

clean-cache: ## remove the cache (Pulumi, the lab's images and packages); fails while lab machines are running
	@exec tools/clean-cache

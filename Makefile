# Short forms for the first steps in a clone, and for maintainers. All else is a subcommand: setup/command --help

# Variables of make, as in `make up ENV=odroid`. Shell variables with these names are ignored, as they have other
# purposes.
# The environment; its file is Pulumi.<name>.yaml. The default is dev on the lab, or else containers.
ENV = $(shell setup/default-environment)
# YES=1 agrees beforehand where up and down would ask.
YES =
YES_OPTION = $(if $(filter 1 yes true,$(YES)),--yes)
# Parts of the tests. Default: lint unit visualizer pulumi swarm. Others: guarantees system provider browser e2e. Also parts of the benchmark.
PARTS =
# Test files for test-all, such as: ONLY='quorum storage'
ONLY =

MAKEFLAGS += --no-print-directory
# POSIX shells read the file that the environment variable ENV names.
unexport ENV
# Set for projects that use the npm package, not for the clone.
unexport SWARM_PROJECT

.PHONY: help up down env setup test test-rest test-all lint bench reliability reference clean clean-cache

help: ## list these targets
	@awk -F ':.*## ' '/^[a-z-]+:.*## / { printf "make %-12s %s\n", $$1, $$2 }' $(MAKEFILE_LIST)
	@echo 'ENV=<name> chooses the environment (Pulumi.<name>.yaml); currently $(ENV)'
	@echo 'For status, logs, backups and all else: setup/command --help'

up: ## create or update the environment and say what is live; installs missing tools first
	@$(if $(filter file,$(origin ENV)),setup/default-environment --explain)
	@exec setup/command up '$(ENV)' $(YES_OPTION)

down: ## delete the environment, its state and the machines created for it; YES=1 doesn't ask
	@exec setup/command down '$(ENV)' $(YES_OPTION)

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

bench: ## measure speed, and write the results to docs/measurements.md; all parts, or some: PARTS='release backup'
	@exec tools/run tools/bench/run $(PARTS)

clean: ## remove build results and npm packages of this clone; state and environments stay
	rm -rf dist coverage node_modules

clean-cache: ## remove the cache (Pulumi, the lab's images and packages); fails while lab machines are running
	@exec tools/clean-cache

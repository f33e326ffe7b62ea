# shellcheck shell=bash
# Selects the Pulumi plugin `command`: the official one, or the project's replacement if that isn't available. To be
# sourced after lib.sh.

# The command sets it; see command/project/pulumi/settings.ts.
export PULUMI_HOME=${PULUMI_HOME:-$CACHE/pulumi}
NO_RELEASE=$TOOLCHAINS/no-release
OWN_PLUGIN=$ROOT/setup/command-plugin/pulumi-resource-command
INSTALLED=plugins/resource-command-v$COMMAND_PLUGIN_VERSION/pulumi-resource-command

# official_command_plugin: prints the folder that must be added to PATH to find the official plugin; nothing if Pulumi
# finds it by itself. Fails if it isn't installed.
official_command_plugin() {
  local installed
  if PATH=$(path_without_own_plugin) command -v pulumi-resource-command >/dev/null; then return 0; fi
  installed=$PULUMI_HOME/$INSTALLED
  if [ -x "$installed" ] && [ ! -L "$installed" ]; then return 0; fi
  [ -x "$HOME/.pulumi/$INSTALLED" ] && dirname "$HOME/.pulumi/$INSTALLED"
}

# install_own_plugin: links the replacement into the plugin folder, because Pulumi warns at every use
# of a plugin on PATH. All clones share that folder, so the link points to a script that starts the plugin of the
# current clone. Fails for any other folder than the project's own, where the replacement could be mistaken for the
# official plugin.
install_own_plugin() {
  local link=$PULUMI_HOME/$INSTALLED script=$CACHE/start-own-plugin
  [ "$PULUMI_HOME" = "$CACHE/pulumi" ] || return 1
  if [ ! -x "$script" ]; then
    mkdir -p "$CACHE"
    # shellcheck disable=SC2016 # the script's own shell expands it
    printf '#!/bin/sh\nexec "$SWARM_COMMAND_PLUGIN" "$@"\n' >"$script.$$"
    chmod +x "$script.$$"
    mv -f "$script.$$" "$script"
  fi
  [ "$(readlink "$link" 2>/dev/null)" != "$script" ] || return 0
  mkdir -p "$(dirname "$link")"
  ln -s "$script" "$link.$$"
  mv -f "$link.$$" "$link"
}

# make_room_for_official_plugin: removes the link, as Pulumi doesn't install a plugin that seems to be there.
make_room_for_official_plugin() {
  local installed
  installed=$PULUMI_HOME/$INSTALLED
  if [ -L "$installed" ]; then rm -rf "$(dirname "$installed")"; fi
}

# release_was_unreachable: true if that was found within a day, so that the check costs a closed network a few seconds only
# once.
release_was_unreachable() { [ -n "$(find "$NO_RELEASE" -mmin -1440 2>/dev/null)" ]; }

path_without_own_plugin() {
  local path=:$PATH:
  path=${path//":$(dirname "$OWN_PLUGIN"):"/:}
  path=${path#:}
  printf '%s\n' "${path%:}"
}

# The recipes edit only the triggers. The tests run the script directly.
name: Publish the revision
on:
  push:
@push@
jobs:
  publish:
    runs-on: self-hosted
    steps:
      - run: scripts/deploy-bitte

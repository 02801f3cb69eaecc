# An example of the action in this repository. docs/guide/ci.md describes its inputs.
name: example
on: workflow_dispatch

permissions:
  contents: read

jobs:
  consistency:
    runs-on: ubuntu-latest
    steps:
      - uses: actions/checkout@v7
      - uses: ./
        with:
          histories: examples/histories/register.jsonl
          model: linearizable
          args: --timeout 60s

# Runs scripts/developer/acceptance on a real AWS account. docs/maintainers/real-account.md explains the role.
name: Acceptance

on:
  workflow_dispatch:
    inputs:
      system:
        type: choice
        options: [amazon-linux-2023, debian-12, debian-13]
      architecture:
        type: choice
        options: [amd64, arm64]
      region:
        default: us-east-1

permissions: {}

jobs:
  name:
    runs-on: ubuntu-24.04
    timeout-minutes: 5
    outputs:
      name: ${{ steps.choose.outputs.name }}
    steps:
      - id: choose
        run: echo "name=etcd-accept-$(openssl rand -hex 4)" | tee -a "$GITHUB_OUTPUT"

  acceptance:
    needs: name
    runs-on: ubuntu-24.04
    environment: acceptance
    timeout-minutes: 340
    permissions:
      contents: read
      id-token: write
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          persist-credentials: false
      # The runner's image has the AWS CLI with its Session Manager plugin.
      - uses: ./.github/actions/tools
      - run: mvn -B -ntp package -Dmaven.test.skip
      - uses: aws-actions/configure-aws-credentials@e6de054238d6b7531b4efff3b6587d9aade6a06c # v6.2.3
        with:
          role-to-assume: ${{ secrets.ACCEPTANCE_ROLE_ARN }}
          role-duration-seconds: 21600
          aws-region: ${{ inputs.region }}
          mask-aws-account-id: true
      - run: exec scripts/developer/acceptance --name "$NAME" --system "$SYSTEM" --architecture "$ARCHITECTURE" --report report.md --yes
        timeout-minutes: 240
        env:
          NAME: ${{ needs.name.outputs.name }}
          SYSTEM: ${{ inputs.system }}
          ARCHITECTURE: ${{ inputs.architecture }}
      - if: ${{ always() }}
        uses: actions/upload-artifact@bbbca2ddaa5d8feaa63e36b76fdaad77386f024f # v7.0.0
        with:
          name: report
          path: report.md

  # GitHub ends a cancelled job after five minutes, whatever its steps say. Only a job whose own condition holds goes on.
  clean-up:
    needs: [name, acceptance]
    if: ${{ always() && needs.name.result == 'success' && needs.acceptance.result != 'success' }}
    runs-on: ubuntu-24.04
    environment: acceptance
    timeout-minutes: 240
    permissions:
      contents: read
      id-token: write
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          persist-credentials: false
      - uses: aws-actions/configure-aws-credentials@e6de054238d6b7531b4efff3b6587d9aade6a06c # v6.2.3
        with:
          role-to-assume: ${{ secrets.ACCEPTANCE_ROLE_ARN }}
          role-duration-seconds: 14400
          aws-region: ${{ inputs.region }}
          mask-aws-account-id: true
      - run: scripts/developer/acceptance --clean-up "$NAME" --yes
        env:
          NAME: ${{ needs.name.outputs.name }}

name: Tools
description: Puts the JDK, Maven, Python and Node.js that the README names on the PATH, and micromamba.

runs:
  using: composite
  steps:
    - id: conda
      uses: mamba-org/setup-micromamba@d7c9bd84e824b79d2af72a2d4196c7f4300d3476 # v3.0.0
      with:
        environment-name: tools
        create-args: --override-channels --channel conda-forge openjdk=25 python=3.15 nodejs=26
        init-shell: none
    # conda-forge has no Maven 3.10.
    - shell: bash
      env:
        TOOLS: ${{ steps.conda.outputs.environment-path }}
        MAVEN: 3.10.3
        SHA512: 7d3df2acfb4fd2a6e0e2bd19509e336484cc7c205e6c26bdba4cf5656a6513ee64d97e8de0350eb484b8e905c9b4b0058b9a14086293fed788599b593a3c16ff
      run: |
        cd "$RUNNER_TEMP"
        curl -fsSL -o maven.tar.gz "https://repo.maven.apache.org/maven2/org/apache/maven/apache-maven/$MAVEN/apache-maven-$MAVEN-bin.tar.gz"
        sha512sum --check <<<"$SHA512  maven.tar.gz"
        tar -xzf maven.tar.gz
        # The environment's other programs, such as its OpenSSL, must not hide the system's.
        mkdir tools
        ln -s "$TOOLS"/bin/{python3,node,npm} "$PWD/apache-maven-$MAVEN/bin/mvn" tools
        printf '%s\n' "$PWD/tools" "$TOOLS/lib/jvm/bin" >>"$GITHUB_PATH"
        echo "JAVA_HOME=$TOOLS/lib/jvm" >>"$GITHUB_ENV"

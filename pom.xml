<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <groupId>io.etcdaws</groupId>
  <artifactId>etcd-aws</artifactId>
  <version>0.10.0</version>
  <packaging>jar</packaging>

  <name>etcd-aws</name>
  <description>Makes etcd on an AWS auto scaling group run itself.</description>
  <inceptionYear>2026</inceptionYear>
  <licenses>
    <license>
      <name>Apache-2.0</name>
      <url>https://www.apache.org/licenses/LICENSE-2.0.txt</url>
    </license>
  </licenses>

  <properties>
    <maven.compiler.release>25</maven.compiler.release>
    <project.build.sourceEncoding>UTF-8</project.build.sourceEncoding>
    <!-- A fixed time, so that two builds of one commit give the same jar. -->
    <project.build.outputTimestamp>2026-01-01T00:00:00Z</project.build.outputTimestamp>

    <scala.binary.version>2.13</scala.binary.version>
    <scala.version>2.13.18</scala.version>
    <pekko.version>1.7.0</pekko.version>
    <!-- At least 1.5.0. With TLS, etcd up to 3.6 allows 2^32 - 1 streams. Older versions read that as -1, and send no third request on a connection. -->
    <pekko.http.version>1.5.0</pekko.http.version>
    <aws.sdk.version>2.59.7</aws.sdk.version>
    <typesafe.config.version>1.4.10</typesafe.config.version>
    <gson.version>2.15.0</gson.version>
    <picocli.version>4.7.7</picocli.version>
    <slf4j.version>2.0.20</slf4j.version>
    <logback.version>1.6.10</logback.version>
    <jspecify.version>1.0.1</jspecify.version>
    <bouncycastle.version>1.87</bouncycastle.version>
    <prometheus.version>1.10.0</prometheus.version>
    <snakeyaml.version>2.7</snakeyaml.version>

    <junit.version>5.14.5</junit.version>
    <archunit.version>1.5.1</archunit.version>
    <awaitility.version>4.4.1</awaitility.version>
    <jazzer.version>0.30.0</jazzer.version>
    <jmh.version>1.37</jmh.version>

    <errorprone.version>2.54.0</errorprone.version>
    <nullaway.version>0.14.4</nullaway.version>
    <proguard.version>7.10.0</proguard.version>
    <asm.version>9.11.1</asm.version>
    <jdeb.version>1.15</jdeb.version>
    <packager.version>0.21.0</packager.version>
    <palantir.format.version>2.103.0</palantir.format.version>

    <!-- Options of the Java that runs the unit tests. Only the slow ones run long enough to benefit from the C2 compiler.
         Without it, the default cache for compiled code is too small for all tests. -->
    <surefire.java.options>-XX:TieredStopAtLevel=1 -XX:ReservedCodeCacheSize=240m</surefire.java.options>
    <!-- How many classes of unit tests run side by side. -->
    <surefire.forks>2</surefire.forks>
    <surefire.reports>${project.build.directory}/surefire-reports</surefire.reports>
    <!-- The profile coverage sets this. -->
    <surefire.agent/>
    <!-- Set to true to run only the integration tests. -->
    <surefire.skip>${maven.test.skip}</surefire.skip>
    <maven.test.skip>false</maven.test.skip>
    <maven.resources.skip>false</maven.resources.skip>
    <!-- The jar lacks these, so tests must not find them either. -->
    <maven.test.dependency.excludes>software.amazon.awssdk:netty-nio-client,software.amazon.awssdk:apache5-client</maven.test.dependency.excludes>
    <!-- Unit tests with these tags run only in scripts/test with all tests, or if they are named. -->
    <excludedGroups>slow,root</excludedGroups>
    <!-- The tags of the integration tests that run; empty for all. These need nothing but an etcd on the PATH. -->
    <it.groups>capability &amp; !s3-server &amp; !jsdom</it.groups>
    <!-- How many classes of integration tests run side by side. -->
    <it.forks>3</it.forks>

    <!-- The Java that integration tests run the jar with. -->
    <lab.java.home>${java.home}</lab.java.home>
    <!-- The launcher's class archive for that Java. -->
    <lab.archive>${project.build.directory}/etcd-aws${lab.suffix}.archive</lab.archive>
    <!-- Test nodes use 127.x.0.0/16, where x starts at this number. A concurrent run needs another number. -->
    <lab.network>100</lab.network>
    <!-- A suffix for the output files in target, to keep concurrent runs apart. -->
    <lab.suffix/>
    <lab.reports>${project.build.directory}/failsafe-reports${lab.suffix}</lab.reports>

    <main.class>io.etcdaws.startup.Main</main.class>
  </properties>

  <dependencyManagement>
    <dependencies>
      <dependency>
        <groupId>software.amazon.awssdk</groupId>
        <artifactId>bom</artifactId>
        <version>${aws.sdk.version}</version>
        <type>pom</type>
        <scope>import</scope>
      </dependency>
      <dependency>
        <groupId>org.junit</groupId>
        <artifactId>junit-bom</artifactId>
        <version>${junit.version}</version>
        <type>pom</type>
        <scope>import</scope>
      </dependency>
      <dependency>
        <groupId>org.scala-lang</groupId>
        <artifactId>scala-library</artifactId>
        <version>${scala.version}</version>
      </dependency>
      <dependency>
        <groupId>org.slf4j</groupId>
        <artifactId>slf4j-api</artifactId>
        <version>${slf4j.version}</version>
      </dependency>
      <dependency>
        <groupId>com.typesafe</groupId>
        <artifactId>config</artifactId>
        <version>${typesafe.config.version}</version>
      </dependency>
      <!-- Each service of the SDK brings these HTTP clients. PekkoSdkHttpClient replaces them, so this scope keeps them out of the jar. -->
      <dependency>
        <groupId>software.amazon.awssdk</groupId>
        <artifactId>netty-nio-client</artifactId>
        <version>${aws.sdk.version}</version>
        <scope>provided</scope>
        <exclusions>
          <exclusion>
            <groupId>*</groupId>
            <artifactId>*</artifactId>
          </exclusion>
        </exclusions>
      </dependency>
      <dependency>
        <groupId>software.amazon.awssdk</groupId>
        <artifactId>apache5-client</artifactId>
        <version>${aws.sdk.version}</version>
        <scope>provided</scope>
        <exclusions>
          <exclusion>
            <groupId>*</groupId>
            <artifactId>*</artifactId>
          </exclusion>
        </exclusions>
      </dependency>
    </dependencies>
  </dependencyManagement>

  <dependencies>
    <dependency>
      <groupId>org.jspecify</groupId>
      <artifactId>jspecify</artifactId>
      <version>${jspecify.version}</version>
    </dependency>
    <dependency>
      <groupId>org.apache.pekko</groupId>
      <artifactId>pekko-actor-typed_${scala.binary.version}</artifactId>
      <version>${pekko.version}</version>
    </dependency>
    <dependency>
      <groupId>org.apache.pekko</groupId>
      <artifactId>pekko-stream_${scala.binary.version}</artifactId>
      <version>${pekko.version}</version>
    </dependency>
    <dependency>
      <groupId>org.apache.pekko</groupId>
      <artifactId>pekko-http-core_${scala.binary.version}</artifactId>
      <version>${pekko.http.version}</version>
    </dependency>
    <dependency>
      <groupId>software.amazon.awssdk</groupId>
      <artifactId>autoscaling</artifactId>
    </dependency>
    <dependency>
      <groupId>software.amazon.awssdk</groupId>
      <artifactId>cloudformation</artifactId>
    </dependency>
    <dependency>
      <groupId>software.amazon.awssdk</groupId>
      <artifactId>cloudwatch</artifactId>
    </dependency>
    <dependency>
      <groupId>software.amazon.awssdk</groupId>
      <artifactId>cloudwatchlogs</artifactId>
    </dependency>
    <dependency>
      <groupId>software.amazon.awssdk</groupId>
      <artifactId>ec2</artifactId>
    </dependency>
    <dependency>
      <groupId>software.amazon.awssdk</groupId>
      <artifactId>secretsmanager</artifactId>
    </dependency>
    <dependency>
      <groupId>software.amazon.awssdk</groupId>
      <artifactId>ssm</artifactId>
    </dependency>
    <dependency>
      <groupId>software.amazon.awssdk</groupId>
      <artifactId>s3</artifactId>
    </dependency>
    <!-- The credentials chain loads this at run time, for profile roles and web identities. -->
    <dependency>
      <groupId>software.amazon.awssdk</groupId>
      <artifactId>sts</artifactId>
      <scope>runtime</scope>
    </dependency>
    <!-- It loads these two only for a profile with single sign-on. -->
    <dependency>
      <groupId>software.amazon.awssdk</groupId>
      <artifactId>sso</artifactId>
      <scope>runtime</scope>
    </dependency>
    <dependency>
      <groupId>software.amazon.awssdk</groupId>
      <artifactId>ssooidc</artifactId>
      <scope>runtime</scope>
    </dependency>
    <!-- It loads this only for a profile from `aws login`. -->
    <dependency>
      <groupId>software.amazon.awssdk</groupId>
      <artifactId>signin</artifactId>
      <scope>runtime</scope>
    </dependency>
    <dependency>
      <groupId>com.typesafe</groupId>
      <artifactId>config</artifactId>
    </dependency>
    <dependency>
      <groupId>com.google.code.gson</groupId>
      <artifactId>gson</artifactId>
      <version>${gson.version}</version>
    </dependency>
    <dependency>
      <groupId>io.prometheus</groupId>
      <artifactId>prometheus-metrics-core</artifactId>
      <version>${prometheus.version}</version>
    </dependency>
    <!-- Only the text format, because the module with all formats depends on protobuf. -->
    <dependency>
      <groupId>io.prometheus</groupId>
      <artifactId>prometheus-metrics-exposition-textformats</artifactId>
      <version>${prometheus.version}</version>
    </dependency>
    <!-- Encodes certificates, which the JDK cannot do. The JDK signs them, so Bouncy Castle's provider is not used. -->
    <dependency>
      <groupId>org.bouncycastle</groupId>
      <artifactId>bcpkix-jdk18on</artifactId>
      <version>${bouncycastle.version}</version>
    </dependency>
    <!-- Parses etcd's configuration file for a takeover. It reads YAML 1.1, as etcd does. -->
    <dependency>
      <groupId>org.yaml</groupId>
      <artifactId>snakeyaml</artifactId>
      <version>${snakeyaml.version}</version>
    </dependency>
    <dependency>
      <groupId>info.picocli</groupId>
      <artifactId>picocli</artifactId>
      <version>${picocli.version}</version>
    </dependency>
    <dependency>
      <groupId>org.slf4j</groupId>
      <artifactId>slf4j-api</artifactId>
    </dependency>
    <dependency>
      <groupId>ch.qos.logback</groupId>
      <artifactId>logback-classic</artifactId>
      <version>${logback.version}</version>
    </dependency>

    <dependency>
      <groupId>org.junit.jupiter</groupId>
      <artifactId>junit-jupiter</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>org.apache.pekko</groupId>
      <artifactId>pekko-actor-testkit-typed_${scala.binary.version}</artifactId>
      <version>${pekko.version}</version>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>com.tngtech.archunit</groupId>
      <artifactId>archunit-junit5</artifactId>
      <version>${archunit.version}</version>
      <scope>test</scope>
    </dependency>
    <!-- Switches guards off for the simulator's mutants. -->
    <dependency>
      <groupId>org.ow2.asm</groupId>
      <artifactId>asm</artifactId>
      <version>${asm.version}</version>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>org.awaitility</groupId>
      <artifactId>awaitility</artifactId>
      <version>${awaitility.version}</version>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>com.code-intelligence</groupId>
      <artifactId>jazzer</artifactId>
      <version>${jazzer.version}</version>
      <scope>test</scope>
    </dependency>
    <!-- The generator runs in scripts/benchmark, so that this build does not check generated code. -->
    <dependency>
      <groupId>org.openjdk.jmh</groupId>
      <artifactId>jmh-generator-bytecode</artifactId>
      <version>${jmh.version}</version>
      <scope>test</scope>
    </dependency>
  </dependencies>

  <build>
    <resources>
      <resource>
        <directory>src/main/resources</directory>
      </resource>
      <!-- Packages application.conf from the repository root, so that the documented defaults are the real ones. -->
      <resource>
        <directory>${project.basedir}</directory>
        <includes>
          <include>application.conf</include>
        </includes>
      </resource>
      <resource>
        <directory>${project.basedir}</directory>
        <targetPath>META-INF</targetPath>
        <includes>
          <include>NOTICE</include>
        </includes>
      </resource>
    </resources>
    <testResources>
      <testResource>
        <directory>src/test/resources</directory>
        <!-- Tests read these where they are. -->
        <excludes>
          <exclude>released/**</exclude>
        </excludes>
      </testResource>
    </testResources>

    <pluginManagement>
      <plugins>
        <plugin>
          <artifactId>maven-clean-plugin</artifactId>
          <version>3.5.0</version>
        </plugin>
        <plugin>
          <artifactId>maven-install-plugin</artifactId>
          <version>3.2.0</version>
        </plugin>
        <plugin>
          <artifactId>maven-deploy-plugin</artifactId>
          <version>3.2.0</version>
        </plugin>
        <plugin>
          <artifactId>maven-site-plugin</artifactId>
          <version>3.22.0</version>
        </plugin>
      </plugins>
    </pluginManagement>

    <plugins>
      <plugin>
        <artifactId>maven-enforcer-plugin</artifactId>
        <version>3.8.0</version>
        <executions>
          <execution>
            <id>enforce</id>
            <goals>
              <goal>enforce</goal>
            </goals>
            <configuration>
              <rules>
                <requireMavenVersion>
                  <version>[3.10.0,)</version>
                </requireMavenVersion>
                <requireJavaVersion>
                  <version>[25,)</version>
                </requireJavaVersion>
                <requirePluginVersions/>
                <banDuplicatePomDependencyVersions/>
                <dependencyConvergence/>
                <bannedDependencies>
                  <excludes>
                    <exclude>io.netty:*</exclude>
                    <exclude>org.apache.httpcomponents*:*</exclude>
                    <exclude>net.jqwik:*</exclude>
                    <exclude>org.mockito:*</exclude>
                  </excludes>
                </bannedDependencies>
              </rules>
            </configuration>
          </execution>
        </executions>
      </plugin>

      <plugin>
        <groupId>com.diffplug.spotless</groupId>
        <artifactId>spotless-maven-plugin</artifactId>
        <version>3.12.0</version>
        <configuration>
          <java>
            <palantirJavaFormat>
              <version>${palantir.format.version}</version>
            </palantirJavaFormat>
            <removeUnusedImports/>
            <trimTrailingWhitespace/>
            <endWithNewline/>
          </java>
        </configuration>
      </plugin>

      <plugin>
        <artifactId>maven-resources-plugin</artifactId>
        <version>3.5.0</version>
      </plugin>

      <plugin>
        <artifactId>maven-compiler-plugin</artifactId>
        <version>3.16.0</version>
        <configuration>
          <parameters>true</parameters>
          <proc>none</proc>
          <compilerArgs>
            <!-- With invokedynamic, each string concatenation needs a bootstrap, which slows the start. -->
            <arg>-XDstringConcat=inline</arg>
          </compilerArgs>
        </configuration>
      </plugin>

      <plugin>
        <artifactId>maven-surefire-plugin</artifactId>
        <version>3.7.0</version>
        <configuration>
          <skip>${surefire.skip}</skip>
          <reportsDirectory>${surefire.reports}</reportsDirectory>
          <tempDir>surefire${lab.suffix}</tempDir>
          <!-- Small worlds and simulations create short-lived objects, so a large young generation is fastest. -->
          <argLine>-XX:+UseSerialGC -Xms700m -Xmn500m -XX:+IgnoreUnrecognizedVMOptions -XX:+UseTransparentHugePages ${surefire.java.options} @{surefire.agent}</argLine>
          <forkCount>${surefire.forks}</forkCount>
          <reuseForks>true</reuseForks>
          <trimStackTrace>false</trimStackTrace>
          <failIfNoTests>true</failIfNoTests>
          <!-- The tests of the credentials chain must not find the developer's own credentials. -->
          <excludedEnvironmentVariables>
            AWS_ACCESS_KEY_ID,AWS_WEB_IDENTITY_TOKEN_FILE,AWS_CONTAINER_CREDENTIALS_RELATIVE_URI,AWS_CONTAINER_CREDENTIALS_FULL_URI
          </excludedEnvironmentVariables>
        </configuration>
      </plugin>

      <plugin>
        <artifactId>maven-jar-plugin</artifactId>
        <version>3.5.1</version>
        <configuration>
          <forceCreation>true</forceCreation>
        </configuration>
      </plugin>

      <plugin>
        <artifactId>maven-shade-plugin</artifactId>
        <version>3.6.2</version>
        <executions>
          <execution>
            <phase>package</phase>
            <goals>
              <goal>shade</goal>
            </goals>
            <configuration>
              <finalName>whole</finalName>
              <createDependencyReducedPom>false</createDependencyReducedPom>
              <transformers>
                <transformer implementation="org.apache.maven.plugins.shade.resource.ManifestResourceTransformer">
                  <mainClass>${main.class}</mainClass>
                  <manifestEntries>
                    <Implementation-Title>${project.artifactId}</Implementation-Title>
                    <Implementation-Version>${project.version}</Implementation-Version>
                  </manifestEntries>
                </transformer>
                <transformer implementation="org.apache.maven.plugins.shade.resource.ServicesResourceTransformer"/>
                <!-- Every Pekko module brings its own defaults under the same names. -->
                <transformer implementation="org.apache.maven.plugins.shade.resource.AppendingTransformer">
                  <resource>reference.conf</resource>
                </transformer>
                <transformer implementation="org.apache.maven.plugins.shade.resource.AppendingTransformer">
                  <resource>version.conf</resource>
                </transformer>
                <transformer implementation="org.apache.maven.plugins.shade.resource.AppendingTransformer">
                  <resource>software/amazon/awssdk/global/handlers/execution.interceptors</resource>
                </transformer>
                <transformer implementation="org.apache.maven.plugins.shade.resource.ApacheLicenseResourceTransformer"/>
                <transformer implementation="org.apache.maven.plugins.shade.resource.ApacheNoticeResourceTransformer">
                  <addHeader>false</addHeader>
                </transformer>
              </transformers>
              <filters>
                <filter>
                  <artifact>*:*</artifact>
                  <excludes>
                    <exclude>META-INF/*.SF</exclude>
                    <exclude>META-INF/*.DSA</exclude>
                    <exclude>META-INF/*.RSA</exclude>
                    <exclude>META-INF/maven/**</exclude>
                    <!-- Contains only support for virtual threads, which this program does not use. -->
                    <exclude>META-INF/versions/**</exclude>
                    <exclude>META-INF/native-image/**</exclude>
                    <exclude>META-INF/proguard/**</exclude>
                    <!-- The licences are added when the jar is packed. -->
                    <exclude>LICENSE</exclude>
                    <exclude>NOTICE</exclude>
                    <exclude>META-INF/*_pekko-protobuf-*</exclude>
                    <exclude>module-info.class</exclude>
                    <!-- Bouncy Castle's provider, and texts that only its unused parts need. -->
                    <exclude>META-INF/services/java.security.Provider</exclude>
                    <exclude>org/bouncycastle/**/*.properties</exclude>
                  </excludes>
                </filter>
              </filters>
            </configuration>
          </execution>
        </executions>
      </plugin>

      <plugin>
        <artifactId>maven-antrun-plugin</artifactId>
        <version>3.2.0</version>
        <dependencies>
          <dependency>
            <groupId>com.guardsquare</groupId>
            <artifactId>proguard-base</artifactId>
            <version>${proguard.version}</version>
          </dependency>
          <dependency>
            <groupId>org.ow2.asm</groupId>
            <artifactId>asm</artifactId>
            <version>${asm.version}</version>
          </dependency>
          <dependency>
            <groupId>org.vafer</groupId>
            <artifactId>jdeb</artifactId>
            <version>${jdeb.version}</version>
            <exclusions>
              <exclusion>
                <groupId>*</groupId>
                <artifactId>*</artifactId>
              </exclusion>
            </exclusions>
          </dependency>
          <dependency>
            <groupId>org.eclipse.packager</groupId>
            <artifactId>packager-rpm</artifactId>
            <version>${packager.version}</version>
          </dependency>
        </dependencies>
        <executions>
          <!-- The commit comes from git, or from git archive (see .gitattributes). A build needs neither. -->
          <execution>
            <id>version</id>
            <phase>process-resources</phase>
            <goals>
              <goal>run</goal>
            </goals>
            <configuration>
              <skip>${maven.resources.skip}</skip>
              <target name="version">
                <!-- Without env, Ant would log an error if git is missing. -->
                <exec executable="env" failifexecutionfails="false" outputproperty="git.head" errorproperty="git.error" resultproperty="git.code">
                  <arg value="git"/>
                  <!-- Otherwise git would find a repository that the sources were unpacked in. -->
                  <arg value="--git-dir=${project.basedir}/.git"/>
                  <arg line="rev-parse HEAD"/>
                </exec>
                <condition property="built.commit" value="${git.head}" else="$Format:%H$">
                  <equals arg1="${git.code}" arg2="0"/>
                </condition>
                <echo file="${project.build.outputDirectory}/io/etcdaws/version.properties">version=${project.version}&#10;commit=${built.commit}</echo>
              </target>
            </configuration>
          </execution>
          <!-- Removes unreachable code from the full 60 MB jar to make the released jar. -->
          <execution>
            <id>pack</id>
            <phase>package</phase>
            <goals>
              <goal>run</goal>
            </goals>
            <configuration>
              <target>
                <!-- Extracts the JDK's classes for ProGuard, because not every JDK includes jmods. -->
                <exec executable="${java.home}/bin/jimage" failonerror="true">
                  <arg value="extract"/>
                  <arg value="--dir"/>
                  <arg value="${project.build.directory}/java"/>
                  <arg value="--include"/>
                  <arg value="regex:/(java.base|java.logging|java.management|java.naming|java.xml|jdk.unsupported)/.*[.]class"/>
                  <arg value="${java.home}/lib/modules"/>
                </exec>
                <java classname="proguard.ProGuard" classpathref="maven.plugin.classpath" fork="true" failonerror="true" maxmemory="1500m">
                  <jvmarg line="-XX:+UseSerialGC -Xms1500m -XX:+IgnoreUnrecognizedVMOptions -XX:+UseTransparentHugePages"/>
                  <sysproperty key="target" value="${project.build.directory}"/>
                  <arg value="@${project.basedir}/src/main/packaging/keep.pro"/>
                </java>
                <!-- Rewrites the lambdas that a class archive cannot hold. -->
                <copy file="${project.build.directory}/shrunk.jar" tofile="${project.build.directory}/plain.jar" overwrite="true"/>
                <property name="tools" refid="maven.plugin.classpath"/>
                <exec executable="${java.home}/bin/java" failonerror="true">
                  <!-- Unlike ProGuard, this step is too short to benefit from the C2 compiler. -->
                  <arg line="-XX:TieredStopAtLevel=1 -XX:+UseSerialGC"/>
                  <arg value="-cp"/>
                  <arg value="${tools}"/>
                  <arg file="${project.basedir}/src/main/packaging/PlainLambdas.java"/>
                  <arg file="${project.build.directory}/plain.jar"/>
                  <arg value="${project.build.outputTimestamp}"/>
                </exec>
                <!-- Repacks with a fixed timestamp, because ProGuard's jar contains the build time. -->
                <zip destfile="${project.build.directory}/etcd-aws.jar" filesonly="true" level="9" modificationtime="${project.build.outputTimestamp}">
                  <zipfileset src="${project.build.directory}/plain.jar" includes="META-INF/MANIFEST.MF"/>
                  <zipfileset src="${project.build.directory}/plain.jar" excludes="META-INF/MANIFEST.MF"/>
                  <!-- Licences and notices that differ from the project's own. META-INF/NOTICE says what else applies. -->
                  <zipfileset file="${project.basedir}/LICENSE" prefix="META-INF"/>
                  <zipfileset src="${org.scala-lang:scala-library:jar}" includes="NOTICE" fullpath="META-INF/licenses/scala"/>
                  <zipfileset src="${org.apache.pekko:pekko-actor_2.13:jar}" includes="META-INF/LICENSE" fullpath="META-INF/licenses/pekko"/>
                  <zipfileset src="${org.apache.pekko:pekko-http-core_2.13:jar}" includes="META-INF/LICENSE" fullpath="META-INF/licenses/pekko-http"/>
                  <zipfileset src="${software.amazon.awssdk:sdk-core:jar}" includes="META-INF/LICENSE.txt" fullpath="META-INF/licenses/aws-sdk"/>
                  <zipfileset src="${org.bouncycastle:bcpkix-jdk18on:jar}" includes="META-INF/LICENSE.md" fullpath="META-INF/licenses/bouncy-castle"/>
                  <zipfileset src="${org.slf4j:slf4j-api:jar}" includes="META-INF/LICENSE.txt" fullpath="META-INF/licenses/slf4j"/>
                </zip>
              </target>
            </configuration>
          </execution>
          <!-- scripts/package makes the packages with these libraries. -->
          <execution>
            <id>packaging</id>
            <phase>package</phase>
            <goals>
              <goal>run</goal>
            </goals>
            <configuration>
              <target name="packaging">
                <delete dir="${project.build.directory}/packaging"/>
                <copy todir="${project.build.directory}/packaging" flatten="true">
                  <path refid="maven.plugin.classpath"/>
                </copy>
              </target>
            </configuration>
          </execution>
          <!-- The integration tests start the program hundreds of times. -->
          <execution>
            <id>archive</id>
            <phase>pre-integration-test</phase>
            <goals>
              <goal>run</goal>
            </goals>
            <configuration>
              <!-- The Ant build file is named after the target. -->
              <target name="archive${lab.suffix}">
                <exec executable="${project.basedir}/scripts/etcd-aws" failonerror="true">
                  <arg value="--launcher-archive"/>
                  <env key="ETCD_AWS_JAVA_HOME" value="${lab.java.home}"/>
                  <env key="JVM_JAR" value="${project.build.directory}/etcd-aws.jar"/>
                  <env key="JVM_ARCHIVE" value="${lab.archive}"/>
                </exec>
              </target>
            </configuration>
          </execution>
        </executions>
      </plugin>

      <plugin>
        <artifactId>maven-failsafe-plugin</artifactId>
        <version>3.7.0</version>
        <configuration>
          <!-- Each process has its own emulated AWS and addresses. -->
          <forkCount>${it.forks}</forkCount>
          <reuseForks>true</reuseForks>
          <runOrder>alphabetical</runOrder>
          <groups>${it.groups}</groups>
          <reportsDirectory>${lab.reports}</reportsDirectory>
          <tempDir>failsafe${lab.suffix}</tempDir>
          <summaryFile>${lab.reports}/failsafe-summary.xml</summaryFile>
          <argLine>-XX:TieredStopAtLevel=1 -XX:+UseSerialGC -Dlab.fork=${surefire.forkNumber}</argLine>
          <systemPropertyVariables>
            <lab.jar>${project.build.directory}/etcd-aws.jar</lab.jar>
            <lab.java.home>${lab.java.home}</lab.java.home>
            <lab.archive>${lab.archive}</lab.archive>
            <lab.network>${lab.network}</lab.network>
          </systemPropertyVariables>
          <trimStackTrace>false</trimStackTrace>
        </configuration>
        <executions>
          <execution>
            <goals>
              <goal>integration-test</goal>
              <goal>verify</goal>
            </goals>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>

  <profiles>
    <!-- The static analysis: the formatter, all warnings of javac, Error Prone and NullAway. Run mvn -Panalysis test-compile. -->
    <profile>
      <id>analysis</id>
      <!-- With a release, javac always warns about sun.misc.Signal, the only way to handle SIGHUP. The plain build checks the release. -->
      <properties>
        <maven.compiler.release/>
        <maven.compiler.source>25</maven.compiler.source>
        <maven.compiler.target>25</maven.compiler.target>
      </properties>
      <build>
        <!-- In the same directory, the classes of a plain build would count as already checked. -->
        <directory>${project.basedir}/target/analysis</directory>
        <plugins>
          <plugin>
            <groupId>com.diffplug.spotless</groupId>
            <artifactId>spotless-maven-plugin</artifactId>
            <executions>
              <execution>
                <id>format</id>
                <phase>validate</phase>
                <goals>
                  <goal>check</goal>
                </goals>
              </execution>
            </executions>
          </plugin>
          <plugin>
            <artifactId>maven-compiler-plugin</artifactId>
            <configuration>
              <fork>true</fork>
              <proc combine.self="override"/>
              <compilerArgs combine.children="append">
                <arg>-XDignore.symbol.file</arg>
                <arg>-Xlint:all,-options,-processing,-classfile,-serial</arg>
                <arg>-Werror</arg>
                <arg>-XDcompilePolicy=simple</arg>
                <arg>--should-stop=ifError=FLOW</arg>
                <arg>-XDaddTypeAnnotationsToSymbol=true</arg>
                <!-- The checks that are off concern only taste. -->
                <arg>-Xplugin:ErrorProne -Xep:NullAway:ERROR -XepOpt:NullAway:OnlyNullMarked=true -XepOpt:NullAway:JSpecifyMode=true -Xep:MissingOverride:ERROR -Xep:UnusedVariable:ERROR -Xep:UnusedMethod:ERROR -Xep:BoxingComparator:OFF -Xep:InlineFormatString:OFF -Xep:JUnitMethodInvoked:OFF -Xep:MixedMutabilityReturnType:OFF -Xep:NotJavadoc:OFF</arg>
                <!-- As in .mvn/jvm.config: javac runs too briefly to benefit from the C2 compiler. -->
                <arg>-J-XX:TieredStopAtLevel=1</arg>
                <arg>-J-XX:+UseSerialGC</arg>
                <!-- Error Prone allocates a lot. Only Linux has the option for huge pages. -->
                <arg>-J-Xms1500m</arg>
                <arg>-J-XX:+IgnoreUnrecognizedVMOptions</arg>
                <arg>-J-XX:+UseTransparentHugePages</arg>
                <!-- Error Prone reads javac's internals, which the JDK closes by default. -->
                <arg>-J--add-exports=jdk.compiler/com.sun.tools.javac.api=ALL-UNNAMED</arg>
                <arg>-J--add-exports=jdk.compiler/com.sun.tools.javac.file=ALL-UNNAMED</arg>
                <arg>-J--add-exports=jdk.compiler/com.sun.tools.javac.main=ALL-UNNAMED</arg>
                <arg>-J--add-exports=jdk.compiler/com.sun.tools.javac.model=ALL-UNNAMED</arg>
                <arg>-J--add-exports=jdk.compiler/com.sun.tools.javac.parser=ALL-UNNAMED</arg>
                <arg>-J--add-exports=jdk.compiler/com.sun.tools.javac.processing=ALL-UNNAMED</arg>
                <arg>-J--add-exports=jdk.compiler/com.sun.tools.javac.tree=ALL-UNNAMED</arg>
                <arg>-J--add-exports=jdk.compiler/com.sun.tools.javac.util=ALL-UNNAMED</arg>
                <arg>-J--add-opens=jdk.compiler/com.sun.tools.javac.code=ALL-UNNAMED</arg>
                <arg>-J--add-opens=jdk.compiler/com.sun.tools.javac.comp=ALL-UNNAMED</arg>
              </compilerArgs>
              <annotationProcessorPaths>
                <path>
                  <groupId>com.google.errorprone</groupId>
                  <artifactId>error_prone_core</artifactId>
                  <version>${errorprone.version}</version>
                </path>
                <path>
                  <groupId>com.uber.nullaway</groupId>
                  <artifactId>nullaway</artifactId>
                  <version>${nullaway.version}</version>
                </path>
              </annotationProcessorPaths>
            </configuration>
          </plugin>
        </plugins>
      </build>
    </profile>

    <!-- Shows which branches of the rules the unit tests reach. Run mvn -Pcoverage test, and open target/site/jacoco/index.html. -->
    <profile>
      <id>coverage</id>
      <build>
        <plugins>
          <plugin>
            <groupId>org.jacoco</groupId>
            <artifactId>jacoco-maven-plugin</artifactId>
            <version>0.8.16</version>
            <configuration>
              <propertyName>surefire.agent</propertyName>
              <includes>
                <include>io/etcdaws/**/rules/**</include>
              </includes>
            </configuration>
            <executions>
              <execution>
                <id>agent</id>
                <goals>
                  <goal>prepare-agent</goal>
                </goals>
              </execution>
              <execution>
                <id>report</id>
                <phase>test</phase>
                <goals>
                  <goal>report</goal>
                </goals>
              </execution>
            </executions>
          </plugin>
        </plugins>
      </build>
    </profile>

    <!-- Packs a larger jar sooner, without ProGuard. -->
    <profile>
      <id>quick</id>
      <properties>
        <enforcer.skip>true</enforcer.skip>
      </properties>
      <build>
        <!-- Its jar must not replace the one that is shipped. -->
        <directory>${project.basedir}/target/quick</directory>
        <plugins>
          <plugin>
            <artifactId>maven-shade-plugin</artifactId>
            <executions>
              <execution>
                <id>default</id>
                <configuration>
                  <finalName>etcd-aws</finalName>
                </configuration>
              </execution>
            </executions>
          </plugin>
          <plugin>
            <artifactId>maven-antrun-plugin</artifactId>
            <executions>
              <execution>
                <id>pack</id>
                <phase>none</phase>
              </execution>
              <execution>
                <id>packaging</id>
                <phase>none</phase>
              </execution>
            </executions>
          </plugin>
        </plugins>
      </build>
    </profile>

    <!-- The edit loop: compiles only the files that have changed, and not those that use them. Run mvn -Pedit test -Dtest=CLASS. -->
    <profile>
      <id>edit</id>
      <properties>
        <enforcer.skip>true</enforcer.skip>
        <maven.compiler.useIncrementalCompilation>false</maven.compiler.useIncrementalCompilation>
        <surefire.forks>1</surefire.forks>
      </properties>
      <build>
        <!-- Its classes may be stale, so no other build may use them. -->
        <directory>${project.basedir}/target/edit</directory>
      </build>
    </profile>

    <!-- A test that is named runs, whatever its tags. -->
    <profile>
      <id>named-unit-tests</id>
      <activation>
        <property>
          <name>test</name>
        </property>
      </activation>
      <properties>
        <excludedGroups/>
      </properties>
    </profile>
    <profile>
      <id>named-integration-tests</id>
      <activation>
        <property>
          <name>it.test</name>
        </property>
      </activation>
      <properties>
        <it.groups/>
      </properties>
    </profile>
  </profiles>
</project>

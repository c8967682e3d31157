# The etcd-aws image: a minimal Java runtime and the jar.
#
#   mvn package -Dmaven.test.skip
#   docker build -f Containerfile -t etcd-aws .
#   docker run --read-only --cap-drop=all -v /etc/sysconfig/:/etc/sysconfig/ etcd-aws [--once]
#
# JDK_IMAGE  an image with a JDK 25 or newer, whose glibc is not newer than that of BASE_IMAGE
# BASE_IMAGE any image with glibc and libstdc++; no shell is required
ARG JDK_IMAGE=docker.io/library/eclipse-temurin:25-jdk-noble
ARG BASE_IMAGE=gcr.io/distroless/cc-debian13

FROM ${JDK_IMAGE} AS runtime
ARG MODULES=java.base,java.logging,java.naming,java.xml,jdk.unsupported
RUN jlink --add-modules "$MODULES" --strip-java-debug-attributes --no-header-files --no-man-pages --compress=zip-6 \
        --output /opt/etcd-aws/java \
    && /opt/etcd-aws/java/bin/java -Xshare:dump -XX:+UseSerialGC >/dev/null
COPY target/etcd-aws.jar /opt/etcd-aws/
# A class archive saves memory and halves the start time. As in scripts/etcd-aws, a rehearsal on a loopback address creates it.
# It is valid only for this Java and this jar at these paths. It must have no machine code, because the image runs on other processors.
RUN /opt/etcd-aws/java/bin/java -XX:AOTCacheOutput=/opt/etcd-aws/classes.jsa -XX:+UnlockDiagnosticVMOptions -XX:-AOTAdapterCaching \
        -XX:TieredStopAtLevel=1 -XX:+UseSerialGC -Xms12m -Xmx40m -Xlog:disable \
        -cp /opt/etcd-aws/etcd-aws.jar io.etcdaws.startup.Rehearsal >/tmp/rehearsal.log 2>&1 \
    || { cat /tmp/rehearsal.log >&2; exit 1; }
# The health check, because the image has no curl.
RUN mkdir -p /source \
    && printf '%s\n' \
        'import java.net.HttpURLConnection;' \
        'import java.net.URI;' \
        'final class Health {' \
        '    public static void main(String[] arguments) throws Exception {' \
        '        var connection = (HttpURLConnection) URI.create(arguments[0]).toURL().openConnection();' \
        '        connection.setConnectTimeout(2000);' \
        '        connection.setReadTimeout(2000);' \
        '        System.exit(connection.getResponseCode() == 200 ? 0 : 1);' \
        '    }' \
        '}' >/source/Health.java \
    && javac -d /opt/etcd-aws /source/Health.java

FROM ${BASE_IMAGE}
ARG VERSION=unknown
ARG REVISION=unknown
LABEL org.opencontainers.image.title="etcd-aws" \
      org.opencontainers.image.description="Makes etcd on an AWS auto scaling group run itself" \
      org.opencontainers.image.licenses="Apache-2.0" \
      org.opencontainers.image.version="${VERSION}" \
      org.opencontainers.image.revision="${REVISION}"
COPY --from=runtime /opt/etcd-aws /opt/etcd-aws
# An unprivileged user. If only root can write to the directory, use --user 0; no capability is required.
USER 65532:65532
# For periodic mode. It also counts as alive while it waits for the cluster.
HEALTHCHECK --interval=60s --timeout=10s --start-period=60s \
    CMD ["/opt/etcd-aws/java/bin/java", "-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC", "-Xmx8m", "-cp", "/opt/etcd-aws", "Health", "http://127.0.0.1:2378/health/live"]
# A single malloc arena keeps the program within 128 MiB.
ENV MALLOC_ARENA_MAX=1
# Without a locale, Java cannot use paths that are not ASCII.
ENV LC_ALL=C.UTF-8
ENTRYPOINT ["/opt/etcd-aws/java/bin/java", "-XX:AOTCache=/opt/etcd-aws/classes.jsa", "-Xlog:disable", "-Xlog:all=off", "-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC", "-Xms12m", "-Xmx40m", "-XX:MaxNewSize=8m", "-XX:ReservedCodeCacheSize=16m", "-XX:MinHeapFreeRatio=10", "-XX:MaxHeapFreeRatio=20", "-XX:+IgnoreUnrecognizedVMOptions", "-XX:TrimNativeHeapInterval=10000", "-XX:+UnlockDiagnosticVMOptions", "-XX:-AOTAdapterCaching", "-XX:ArchiveRelocationMode=0", "-XX:+ExitOnOutOfMemoryError", "-jar", "/opt/etcd-aws/etcd-aws.jar"]

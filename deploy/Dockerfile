# An image of Borough over the distribution, which is the build's context:
#
#   mvn -ntp package -DskipTests
#   docker build -t borough:0.1.0-SNAPSHOT -f deploy/Dockerfile borough-verticles/target/borough
#
# The root file system may be read-only; only /data is written.
FROM eclipse-temurin:25-jre

COPY . /opt/borough
# The class archive, with which a node starts in half the time, counts for this Java and these very files.
RUN /opt/borough/bin/borough archive \
 && groupadd --gid 10001 borough \
 && useradd --uid 10001 --gid 10001 --no-create-home --shell /usr/sbin/nologin borough \
 && install -d -o 10001 -g 10001 -m 0700 /data

ENV PATH=/opt/borough/bin:$PATH \
    BOROUGH_DATA=/data/borough \
    BOROUGH_PORT=7001 \
    BOROUGH_BUS_PORT=7002 \
    BOROUGH_RAFT_PORT=7003 \
    BOROUGH_HTTP_PORT=8080

# By number, so that Kubernetes can tell that it is not root.
USER 10001:10001
WORKDIR /data
VOLUME /data
EXPOSE 7001 7002 7003 8080
ENTRYPOINT ["/opt/borough/bin/borough"]
CMD ["node"]

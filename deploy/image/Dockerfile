# Builds the image with Docker, from the layers that `make image` writes:
#   make image && docker build -f deploy/image/Dockerfile -t convoy dist/image
FROM scratch
ADD debian.tar.gz /
ADD convoy.tar.gz /
USER 65532:65532
ENV PATH=/usr/local/bin:/usr/bin:/bin HOME=/tmp
WORKDIR /
ENTRYPOINT ["/usr/bin/tini", "-s", "--", "/usr/local/bin/convoy"]

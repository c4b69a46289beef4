FROM debian:12
ENV APP_A=image APP_B=image APP_C=image APP_EMPTY=image
CMD env | grep ^APP_ | sort

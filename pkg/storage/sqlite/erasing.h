#define ERASING_NAME "tavolo-erasing"

/* Begins a log that is being overwritten: everything in it is in the database. */
#define ERASING_BEGUN "tavolo: this log is in the database and is being overwritten\n"

int tavolo_register_erasing(void);

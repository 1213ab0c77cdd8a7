/* Aligned columns. */

#include "ctl/table.h"

#include <string.h>

#include "sdk/alloc.h"
#include "sdk/str.h"

void table_init(Table *table, size_t n_columns) {
        *table = (Table){.n_columns = n_columns, .widths = mr_new(size_t, n_columns)};
}

/* Bytes that continue a UTF-8 character take no room of their own. */
static size_t text_width(const char *text) {
        size_t n = 0;

        for (; *text; text++)
                n += ((unsigned char) *text & 0xc0) != 0x80;
        return n;
}

void table_add(Table *table, const char *cell) {
        size_t column = table->n_cells % table->n_columns, width = text_width(cell ? cell : "");

        MR_GROW(table->cells, table->n_cells, table->allocated);
        table->cells[table->n_cells++] = mr_strdup(cell ? cell : "");
        if (width > table->widths[column])
                table->widths[column] = width;
}

void table_print(Table *table, FILE *out) {
        for (; (table->n_printed + 1) * table->n_columns <= table->n_cells; table->n_printed++) {
                char **row = table->cells + table->n_printed * table->n_columns;
                for (size_t i = 0; i < table->n_columns; i++) {
                        fputs(row[i], out);
                        if (i + 1 < table->n_columns)
                                fprintf(out, "%*s",
                                        (int) (table->widths[i] - text_width(row[i]) + 3), "");
                }
                fputc('\n', out);
        }
}

void table_done(Table *table) {
        for (size_t i = 0; i < table->n_cells; i++)
                free(table->cells[i]);
        free(table->cells);
        free(table->widths);
        *table = (Table){};
}
